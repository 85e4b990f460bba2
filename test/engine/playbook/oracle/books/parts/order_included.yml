p12: include_vars
p13: include_vars
p14: include_vars
p15: include_vars
p16: include_vars
