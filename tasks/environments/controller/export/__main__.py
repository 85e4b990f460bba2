"""Exports a project or an installed environment for `cluster-os env`."""

from .main import main

main()
