"""The controller of the role system."""
