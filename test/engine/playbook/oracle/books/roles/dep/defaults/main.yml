dep_default: dd
