"""The nodes' names for pods: upstream/coredns.yaml serves this file. k3s has a list of its own."""

from pathlib import Path

from cluster_os.system import write_file
from cluster_os.view import View

HOSTS = Path("/run/cluster-os-kubernetes-dns/hosts")


def write_node_names(view: View) -> None:
    """A pod tries cluster.local before the site's domains, in which the name has a LAN address."""
    nodes = [node for node in view.nodes.values() if node.ipv4]
    write_file(HOSTS, "".join(f"{n.ipv4} {n.name} {n.name}.cluster.local\n" for n in nodes), 0o644)
