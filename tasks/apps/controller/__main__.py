"""Without arguments, the controller. The verbs are for the role's unit and its removal."""

import os
import sys
from contextlib import suppress

import balancers
import lan
from cluster_os.kubernetes import ApiFailure, Client
from cluster_os.system import Failure, read_json
from common import API_FILE, NAMESPACE
from namespaces import Namespaces
from service import SERVICES, Apps


def remove() -> None:
    """A worker is not allowed to, and Kubernetes may be off too."""
    with suppress(ApiFailure, FileNotFoundError):
        api = Client(**read_json(API_FILE))
        api.call("DELETE", f"/api/v1/namespaces/{NAMESPACE}")
        balancers.assign(api, balancers.balancers_in(api.items(SERVICES)), [], "")
        with suppress(Failure):
            Namespaces().sync(api, [], {})


os.umask(0o022)
os.environ["PATH"] = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
try:
    match sys.argv[1:]:
        case []:
            Apps().run()
        case ["hold", own, address, name]:
            lan.hold(own, address, name)
        case ["release"]:
            lan.release()
        case ["remove"]:
            remove()
        case _:
            raise Failure("usage: run [hold OWN ADDRESS NAME | release | remove]")
except (Failure, OSError) as failure:
    sys.exit(str(failure))
