"""The controller of the role apps."""
