"""The controller of the role tools."""
