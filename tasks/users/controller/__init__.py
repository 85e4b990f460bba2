"""The controller of the role users."""
