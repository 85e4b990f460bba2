"""The role's files, and the check that the controller and the leader share."""

from pathlib import Path

from cluster_os.system import Failure
from cluster_os.view import View

STATE = Path("/var/lib/cluster-os-address")
SETTINGS = STATE / "settings-v1.json"
# This node is not in Kubernetes, so it must not hold the cluster's address.
LEFT_OUT = STATE / "left-out"
# The leader's results: why it lacks the address, the one that it has, and who else has a name.
PROBLEM = Path("/run/cluster-os-address/problem")
HELD = PROBLEM.with_name("held")
TAKEN = PROBLEM.with_name("taken.json")
ADVICE = "it takes a free IPv4 address of the nodes' network"


def require_free(view: View, address: str) -> None:
    """A node that is down may have lost its address."""
    if address and any(n.is_up and n.lan_address == address for n in view.nodes.values()):
        raise Failure(f"lan_address is a node's address; {ADVICE}", is_final=True)
