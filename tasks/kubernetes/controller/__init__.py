"""The role `kubernetes`: makes this node a server or a worker, for either distribution."""
