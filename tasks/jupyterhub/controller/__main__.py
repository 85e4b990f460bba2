"""Without arguments, the controller. `remove` deletes the hub."""

import sys

from cluster_os.system import Failure

from .deploy import remove
from .service import Hub

try:
    if sys.argv[1:] == ["remove"]:
        remove()
    else:
        Hub().run("jupyterhub")
except Failure as error:
    sys.exit(str(error))
