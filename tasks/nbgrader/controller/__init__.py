"""The controller of the role nbgrader."""
