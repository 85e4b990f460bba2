"""Names for pods: those of the nodes, and the site's name servers."""

import ipaddress
from pathlib import Path

from cluster_os.system import write_file
from cluster_os.view import View

# upstream/coredns.yaml serves it.
HOSTS = Path("/run/cluster-os-kubernetes-dns/hosts")
# CoreDNS does not start without a name server. No Service can have this address.
NO_SERVER = "10.43.0.0"


def write_node_names(view: View) -> None:
    """A pod tries cluster.local before the site's domains, in which the name has a LAN address."""
    nodes = [node for node in view.nodes.values() if node.ipv4]
    write_file(HOSTS, "".join(f"{n.ipv4} {n.name} {n.name}.cluster.local\n" for n in nodes), 0o644)


def long_names_block(view: View) -> str:
    """A server block of CoreDNS for k3s, whose own list has only the bare names."""
    names = {f"{node.name}.cluster.local": node.ipv4 for node in view.nodes.values() if node.ipv4}
    zones = " ".join(f"{name}:53" for name in names)
    hosts = "".join(f"    {address} {name}\n" for name, address in names.items())
    return f"{zones} {{\n  hosts /dev/null {{\n{hosts}    ttl 30\n  }}\n}}\n"


def resolvers_for_pods(text: str) -> str:
    """A resolv.conf without the name servers that only the node itself can reach."""
    lines = [line.split() for line in text.splitlines()]
    servers = [words[1] for words in lines if len(words) > 1 and words[0] == "nameserver"]
    kept = [" ".join(words) for words in lines if words[:1] in (["search"], ["options"])]
    kept += [f"nameserver {each}" for each in list(filter(is_routed, servers)) or [NO_SERVER]]
    return "".join(f"{line}\n" for line in kept)


def is_routed(text: str) -> bool:
    try:
        address = ipaddress.ip_address(text)
    except ValueError:
        return False
    return not (address.is_loopback or address.is_link_local or address.is_unspecified)
