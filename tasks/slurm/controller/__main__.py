"""The controller of the role slurm."""

import os

from .service import Slurm

os.environ.update(LC_ALL="C", PATH="/usr/sbin:/usr/bin:/sbin:/bin")
Slurm().run()
