"""The controller of the role monitoring."""
