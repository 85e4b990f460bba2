p9: role_vars
p10: role_vars
p11: role_vars
p12: role_vars
p13: role_vars
p14: role_vars
p15: role_vars
p16: role_vars
