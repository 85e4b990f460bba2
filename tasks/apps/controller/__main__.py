"""Without arguments, the controller. `remove` is for the role's removal."""

import os
import sys

from cluster_os.kubernetes import Client
from cluster_os.system import Failure, read_json, run

from . import balancers
from .common import API_FILE, FAILURES, NAMESPACE
from .namespaces import Namespaces
from .service import SERVICES, Apps

REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"


def remove() -> None:
    """A failure is retried, as the API may be restarting."""
    if run("systemctl", "show", "-P", "ActiveState", "cluster-os-kubernetes").strip() != "active":
        return
    api = Client(**read_json(API_FILE))
    review = {"spec": {"resourceAttributes": {"verb": "delete", "resource": "namespaces"}}}
    # Only a server may.
    if not api.call("POST", REVIEWS, review)["status"]["allowed"]:
        return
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
        case ["remove"]:
            remove()
        case _:
            raise Failure("usage: run [remove]")
except (Failure, OSError) as failure:
    sys.exit(str(failure))
