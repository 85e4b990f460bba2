"""Without arguments, the controller of the role system. The verbs are for `disk` and the hooks."""

import os
import sys
import time
from argparse import ArgumentParser

from cluster_os.system import Failure, log, write_file
from cluster_os.view import read_view

from . import disks, weekly
from .record import Record
from .service import System

os.environ["PATH"] = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
parser = ArgumentParser()
verbs = parser.add_subparsers(dest="verb")
for verb in ("disks", "sleep", "hold", "finish", "release"):
    verbs.add_parser(verb)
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
        record = Record.load()
        if record.phase not in ("idle", "done"):
            raise Failure("its update has not finished")
        if weekly.is_awaited(read_view("system"), record.at):
            raise Failure("it has not looked for this week's updates")
    elif asked.verb == "hold":
        write_file(weekly.SHUTDOWN, "")
    elif asked.verb == "finish":
        if Record.load().phase == "installing":
            log("waiting until its updates are installed")
        while Record.load().phase == "installing":
            time.sleep(2)
    elif asked.verb == "release":
        weekly.SHUTDOWN.unlink(missing_ok=True)
    else:
        disks.add_or_undo(asked)
except (Failure, OSError) as failure:
    sys.exit(f"error: {failure}")
except KeyboardInterrupt:
    sys.exit(130)
