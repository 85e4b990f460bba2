"""Exports a project or an installed environment for `cluster-os env`."""

import sys

if sys.version_info < (3, 11):
    sys.exit("Python 3.11 or later is needed")

from .main import main

main()
