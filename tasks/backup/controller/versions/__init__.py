"""Hourly versions of the users' files, on a node's own disk: docs/development/decisions/0046."""
