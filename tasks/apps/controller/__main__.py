"""Without arguments, the controller. The verbs are for the role's unit and its removal."""

import os
import sys

import balancers
import lan
from cluster_os.kubernetes import Client
from cluster_os.system import Failure, read_json
from common import API_FILE, FAILURES, NAMESPACE
from namespaces import Namespaces
from service import SERVICES, Apps


def remove() -> None:
    """A failure is retried, as the API may be restarting."""
    api = Client(**read_json(API_FILE))
    api.call("DELETE", f"/api/v1/namespaces/{NAMESPACE}")
    balancers.assign(api, balancers.balancers_in(api.items(SERVICES)), [], "")
    Namespaces().sync(api, [], {})
    if FAILURES:
        raise Failure(FAILURES[0])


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
