layer: host_vars h2
