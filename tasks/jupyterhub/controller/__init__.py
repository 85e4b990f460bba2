"""The controller of the role jupyterhub."""
