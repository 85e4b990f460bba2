"""Fits nbgrader to the cluster: courses from groups, hand-in folders, and grading in jobs."""
