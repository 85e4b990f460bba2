from_extra: extra
