inc_default: from defaults
