plain_var: from other vars
