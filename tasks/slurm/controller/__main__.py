"""Without arguments, the controller of the role slurm."""

import os
import sys

from . import ends
from .service import Slurm

os.environ.update(LC_ALL="C", PATH="/usr/sbin:/usr/bin:/sbin:/bin")
match sys.argv[1:]:
    case []:
        Slurm().run()
    case ["complete", job, code]:
        ends.complete(int(job), int(code))
    case _:
        sys.exit("usage: run [complete JOB CODE]")
