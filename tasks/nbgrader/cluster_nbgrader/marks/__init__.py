"""Marks by hand, feedback and downloads."""
