"""Which address is in the links."""

from typing import Any

import pytest
from cluster_os.view import Node, View

from ..controller.links import for_pages, urls_of

UNIQUE, SPARE, OIDC = "cluster-0a1b2c.local", "10.0.0.240", {"hub": {"oidc": {"issuer": "x"}}}
NODES = ["10.0.0.4", "10.0.0.1"]
PLAIN = {"name": "", "lan_name": "", "domain": "", "names": [], "certificate": "", "hub": {}}


def cluster(changes: dict[str, Any]) -> tuple[dict[str, Any], View]:
    """The second node is down, the third is not in Kubernetes, and the fourth is its server."""
    settings = PLAIN | {"port": 30443} | changes
    states = {"1": "up", "2": "down", "3": "up", "4": "up", "5": "up"}
    nodes = {n: Node(n, n, "", state, lan_address=f"10.0.0.{n}") for n, state in states.items()}
    roles = {n: {"node_roles": ["k8s-node", *["k8s-server"] * (n == "4")]} for n in "1245"}
    names = [*filter(None, [settings["name"], settings["lan_name"]]), UNIQUE]
    own = {"names": names, "address": changes.get("spare", ""), "taken": []}
    address = {"1": own, "5": own | {"taken": changes.get("taken", [])}}
    published = {"kubernetes": roles} | ({} if changes.get("is_off") else {"address": address})
    return settings, View(nodes["1"], nodes, published=published)


@pytest.mark.parametrize(
    ("changes", "hosts"),
    [
        ({}, [UNIQUE, *NODES]),
        ({"name": "physics.local"}, ["physics.local", *NODES]),
        ({"name": "physics.local", "spare": SPARE}, ["physics.local", SPARE]),
        ({"name": "physics.local", "taken": ["physics.local"]}, [UNIQUE, *NODES]),
        ({"name": "hub.test"}, ["hub.test"]),
        ({"name": "hub.test"} | OIDC, ["hub.test"]),
        ({"names": ["10.1.1.1", "*.hub.test", "hub.test"]}, ["hub.test"]),
        ({"spare": SPARE}, [SPARE]),
        ({"spare": SPARE, "taken": [SPARE]}, [UNIQUE, *NODES]),
        ({"lan_name": "room.local", "spare": SPARE}, ["room.local", SPARE]),
        ({"is_off": True}, NODES),
        (OIDC, ["10.0.0.4:30443"]),
        ({"certificate": "PEM", "spare": SPARE}, [f"{SPARE}:30443"]),
        ({"domain": "hub.test"}, ["hub.test:30443"]),
        ({"domain": "hub.test", "name": "hub.test"}, ["hub.test"]),
    ],
)
def test_the_links_follow_the_settings(changes: dict[str, Any], hosts: list[str]) -> None:
    assert urls_of(*cluster(changes)) == [f"https://{host}" for host in hosts]


def test_the_sites_login_returns_to_the_name_once_the_operator_has_set_it() -> None:
    assert for_pages(*cluster(OIDC)) == {"urls": [], "login": "", "ssh_port": 22}
    assert for_pages(*cluster(OIDC | {"name": "hub.test"}))["login"] == "https://hub.test"
