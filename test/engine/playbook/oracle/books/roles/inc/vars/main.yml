inc_var: from vars
