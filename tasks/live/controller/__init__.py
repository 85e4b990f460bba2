"""The controller of the role live."""
