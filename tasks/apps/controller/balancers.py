"""LoadBalancer Services. kube-proxy forwards whatever addresses a Service's status lists, so each
gets the LAN addresses of the nodes on which its ports are free."""

import socket
from dataclasses import dataclass

from cluster_os.kubernetes import Client

from .common import NAMESPACE, Object, for_one, warn

# They must fit into a node's published values.
MAX_PORTS = 400
NODE_PORTS = range(30000, 32768)
KINDS = {"TCP": socket.SOCK_STREAM, "UDP": socket.SOCK_DGRAM}


@dataclass(frozen=True)
class Offer:
    """Of one node: by port, whether it is free there."""

    name: str
    address: str
    ports: dict[str, bool]


def balancers_in(services: list[Object]) -> list[Object]:
    """In the order in which they get a port: the ingress, those that have one, the oldest."""
    own = [
        each
        for each in services
        if each["spec"]["type"] == "LoadBalancer" and "loadBalancerClass" not in each["spec"]
    ]
    return sorted(
        own,
        key=lambda each: (
            each["metadata"]["namespace"] != NAMESPACE,
            not addresses_of(each),
            each["metadata"]["creationTimestamp"],
        ),
    )


def is_users(service: Object) -> bool:
    return bool(service["metadata"]["namespace"].startswith("user-"))


def trusted_ports(services: list[Object]) -> set[int]:
    """The node ports and the load balancers' ports of all Services but the users'."""
    specs = [each["spec"] for each in services if not is_users(each)]
    ports = {port.get("nodePort", 0) for spec in specs for port in spec.get("ports", [])}
    ports |= {p["port"] for spec in specs if spec["type"] == "LoadBalancer" for p in spec["ports"]}
    return ports - {0}


def addresses_of(service: Object) -> list[str]:
    return [each.get("ip") for each in service["status"]["loadBalancer"].get("ingress", [])]


def ports_of(service: Object) -> list[str]:
    return [f"{each['port']}/{each['protocol']}" for each in service["spec"]["ports"]]


def is_free(address: str, port: str) -> bool:
    number, protocol = port.split("/")
    if protocol not in KINDS or int(number) in NODE_PORTS:
        return False
    with socket.socket(socket.AF_INET, KINDS[protocol]) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, protocol == "TCP")
        try:
            probe.bind((address, int(number)))
        except OSError:
            return False
    return True


def probe_ports(balancers: list[Object], address: str) -> dict[str, bool]:
    wanted = list(dict.fromkeys(port for each in balancers for port in ports_of(each)))
    return {port: is_free(address, port) for port in wanted[:MAX_PORTS]}


def decide(balancers: list[Object], offers: list[Offer]) -> list[tuple[Object, list[str], str]]:
    """For each Service, its addresses, and what is in its way."""
    used: set[str] = set()
    decided: list[tuple[Object, list[str], str]] = []
    for service in balancers:
        ports = ports_of(service)
        if taken := [port for port in ports if port in used]:
            decided.append((service, [], f"port {taken[0]} is taken by another Service"))
            continue
        used.update(ports)
        addresses = [each.address for each in offers if all(map(each.ports.get, ports))]
        busy = {p: [each.name for each in offers if each.ports.get(p) is False] for p in ports}
        problems = [
            f"port {p} is taken on {', '.join(names)}" for p, names in busy.items() if names
        ]
        if len(used) > MAX_PORTS:
            problems.append(f"the cluster's load balancers have at most {MAX_PORTS} ports")
        decided.append((service, addresses, "; ".join(problems)[:1000]))
    return decided


def assign(api: Client, balancers: list[Object], offers: list[Offer], lan_address: str) -> None:
    for service, addresses, problem in decide(balancers, offers):
        with for_one(service):
            if lan_address and addresses and not is_users(service):
                addresses = [lan_address, *addresses]
            if addresses != addresses_of(service):
                about = service["metadata"]
                path = f"/api/v1/namespaces/{about['namespace']}/services/{about['name']}/status"
                status = {"loadBalancer": {"ingress": [{"ip": each} for each in addresses]}}
                api.call("PATCH", path, {"status": status}, "merge-patch+json")
            if problem:
                warn(api, "Service", service, "PortTaken", problem)
