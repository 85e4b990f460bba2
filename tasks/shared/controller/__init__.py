"""The controller of the role shared."""
