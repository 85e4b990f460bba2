inc_default: from more
