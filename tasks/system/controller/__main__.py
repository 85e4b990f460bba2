"""Without arguments, the controller of the role system. The verbs are for `disk` and `sleep`."""

import os
import sys
from argparse import ArgumentParser

from cluster_os.system import Failure

from . import disks
from .record import Record
from .service import System

os.environ["PATH"] = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
parser = ArgumentParser()
verbs = parser.add_subparsers(dest="verb")
verbs.add_parser("disks")
verbs.add_parser("sleep")
add = verbs.add_parser("add-disk")
for name in ("--device", "--use", "--erase"):
    add.add_argument(name, default="")
for name in ("--force", "--check"):
    add.add_argument(name, action="store_true")
asked = parser.parse_args()
if asked.verb is None:
    System().run()
try:
    if asked.verb == "disks":
        disks.print_disks()
    elif asked.verb == "sleep":
        if Record.load().phase not in ("idle", "done"):
            raise Failure("its update has not finished")
    else:
        disks.add_or_undo(asked)
except (Failure, OSError) as failure:
    sys.exit(f"error: {failure}")
except KeyboardInterrupt:
    sys.exit(130)
