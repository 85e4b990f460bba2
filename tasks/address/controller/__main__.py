"""Without arguments, the controller. The verbs are for the leader's unit."""

import os
import sys

from cluster_os.system import Failure

from . import lan
from .holder import Holder
from .service import Address

os.environ["PATH"] = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
try:
    match sys.argv[1:]:
        case []:
            Address().run()
        case ["hold"]:
            Holder().run()
        case ["release"]:
            lan.release()
        case _:
            raise Failure("usage: run [hold | release]")
except (Failure, OSError) as failure:
    sys.exit(str(failure))
