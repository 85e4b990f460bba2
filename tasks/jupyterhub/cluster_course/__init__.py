"""Handouts and work without nbgrader, for the hub's pages: decision 0051."""
