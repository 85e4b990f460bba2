"""The hub's addresses for people: the first is in every link, and the others work without its name."""

from cluster_os.view import Node, Values, View

from .authority import is_address
from .certificate import names_of
from .settings import kubernetes_nodes, shared_address

SPARE_LINKS = 2


def is_registered(settings: Values) -> bool:
    """Whether the site knows the hub by its node port. Only `hub_name` changes that."""
    is_known = settings["hub"].get("oidc") or settings["certificate"] or settings["domain"]
    return bool(is_known) and not settings["name"]


def node_hosts(view: View) -> list[str]:
    """Of those that are up. The servers come first, as they do not sleep."""

    def is_worker(node: Node) -> bool:
        return "k8s-server" not in view.published["kubernetes"][node.id]["node_roles"]

    nodes = sorted((node for node in kubernetes_nodes(view) if node.is_up), key=is_worker)
    return [f"[{n.lan_address}]" if ":" in n.lan_address else n.lan_address for n in nodes]


def host_of(settings: Values, shared: Values) -> str:
    """A spare address reaches further than a name that nobody has chosen."""
    valid = [name for name in map(str, settings["names"]) if name in names_of(settings)]
    own = [name for name in valid if "*" not in name and not is_address(name)]
    chosen = [settings["domain"], settings["name"], *own, settings["lan_name"], shared["address"]]
    answered = set(shared["names"]) - set(shared["taken"])
    for host in filter(None, [*chosen, *shared["names"]]):
        if not host.endswith(".local") or host in answered or host == settings["domain"]:
            return str(host)
    return ""


def urls_of(settings: Values, view: View) -> list[str]:
    shared, nodes = shared_address(view), node_hosts(view)
    if is_registered(settings):
        hosts = [settings["domain"], shared["address"], settings["lan_name"], *nodes]
        return [f"https://{host}:{settings['port']}" for host in hosts if host][:1]
    host = host_of(settings, shared)
    if host and (settings["domain"] or not host.endswith(".local")):
        return [f"https://{host}"]
    others = [shared["address"]] if shared["address"] else nodes[:SPARE_LINKS]
    return [f"https://{each}" for each in filter(None, [host, *others])]


def for_pages(settings: Values, view: View) -> Values:
    """For hub/links.py. Without a value, a page takes the address that its visitor has used."""
    urls = [] if is_registered(settings) else urls_of(settings, view)
    login = urls[0] if settings["name"] and len(urls) == 1 else ""
    ports = (each.get("ssh_port", 22) for each in view.published.get("address", {}).values())
    return {"urls": urls, "login": login, "ssh_port": max(ports, default=22)}
