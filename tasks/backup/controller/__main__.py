"""Without arguments, the controller. `unpack` is its helper for a restore, `sleep` a hook."""

import os
import sys

from cluster_os.view import read_view

from . import unpack
from .service import Backups
from .settings import reason_to_stay

os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
if sys.argv[1:2] == ["unpack"]:
    unpack.main(sys.argv[2])
elif sys.argv[1:] == ["sleep"]:
    sys.exit(reason_to_stay(read_view("backup")))
else:
    Backups().run()
