"""Without arguments, the controller. `remove` deletes the hub; `challenge` is certbot's hook."""

import sys

from cluster_os.system import Failure

from .acme import publish_challenge
from .deploy import remove
from .service import Hub

try:
    if sys.argv[1:] == ["remove"]:
        remove()
    elif sys.argv[1:] == ["challenge"]:
        publish_challenge()
    else:
        Hub().run("jupyterhub")
except Failure as error:
    sys.exit(str(error))
