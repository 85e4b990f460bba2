plain_var: from vars
