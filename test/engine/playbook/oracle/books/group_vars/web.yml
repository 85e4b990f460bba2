layer: group_vars web
