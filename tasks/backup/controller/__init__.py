"""The controller of the role backup."""
