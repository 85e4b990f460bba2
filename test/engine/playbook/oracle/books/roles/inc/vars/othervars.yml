inc_var: from other vars
