plain_default: from defaults
