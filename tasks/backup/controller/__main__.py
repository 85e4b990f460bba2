"""Without arguments, the controller. `unpack` is its helper for a restore."""

import os
import sys

import unpack
from service import Backups

os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
if sys.argv[1:2] == ["unpack"]:
    unpack.main(sys.argv[2])
else:
    Backups().run()
