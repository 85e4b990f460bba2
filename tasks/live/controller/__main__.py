"""Without arguments, the controller. `boot` runs once before the agent; the others are a hook's."""

import os
import sys

from cluster_os.system import Failure
from cluster_os.view import read_view

from . import backups, boot
from .service import Live

os.environ["PATH"] = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
try:
    match sys.argv[1:]:
        case []:
            Live().run()
        case ["boot"]:
            boot.prepare()
        case ["hold"]:
            backups.refuse_loss(read_view("live"))
        case ["flush"]:
            backups.make_last(read_view("live"))
        case _:
            sys.exit("usage: run [boot|hold|flush]")
except (Failure, OSError) as failure:
    sys.exit(str(failure))
