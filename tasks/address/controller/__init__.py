"""The controller of the role address, and the program that its leader runs."""
