plain_default: from other defaults
