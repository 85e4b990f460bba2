from_named: found
