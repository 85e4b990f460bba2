"""Checks the playbook's settings, and adds those that depend on the other nodes."""

import ipaddress
import re
import ssl
from typing import Any

from cluster_os import site_proxy
from cluster_os.system import Failure, Waiting, read_text
from cluster_os.view import Node, Values, View

from .certificate import load_certificate

# The hub's settings that it reads from its node, so that a change needs no restart. None is secret.
LIVE = {
    "admins",
    "has_marketplace",
    "idle_minutes",
    "limits",
    "max_hours",
    "name",
    "sizes",
    "tmp_gib",
}


def check_settings(settings: dict[str, Any]) -> None:
    """Raises for a value with which the hub would not start, or its login would not work."""
    hub, setting = settings["hub"], "jupyterhub_admins"
    try:
        for name in hub.get("admins", []):
            # JupyterHub's own rule.
            if not isinstance(name, str) or not name or "/" in name or name != name.strip():
                raise ValueError(f"{name!r} is not a user's name")
        setting = "jupyterhub_names"
        for name in settings["names"]:
            if re.fullmatch(r"[0-9.]+", str(name)):
                ipaddress.ip_address(str(name))
        setting = "jupyterhub_oidc.ca"
        if authority := (hub.get("oidc") or {}).get("ca"):
            pem = authority.encode("ascii", "ignore").decode()
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=pem)
        setting = "the secrets tls_certificate and tls_key"
        if settings.get("certificate"):
            load_certificate(f"{settings['certificate']}\n{settings['key']}\n")
    except (ValueError, ssl.SSLError) as error:
        raise Failure(f"the hub cannot use {setting}: {error}", is_final=True) from error


def site_network() -> dict[str, str]:
    """For the site's login, as the hub's pod has none of the node's files."""
    found = site_proxy.variables()
    return {
        "proxy": found.get("https_proxy", ""),
        "no_proxy": found.get("no_proxy", ""),
        "authorities": read_text(site_proxy.AUTHORITIES),
    }


def kubernetes_nodes(view: View) -> list[Node]:
    """Also those that are down, so that a death is no reason to deploy."""
    reported = view.published.get("kubernetes", {})
    nodes = [node for node in view.nodes.values() if node.lan_address]
    return [node for node in nodes if reported.get(node.id, {}).get("node_roles")]


def shared_address(view: View) -> Values:
    """What the role address publishes, with what only its leader knows."""
    if "address" not in view.published:
        return {"names": [], "address": "", "taken": [], "is_held": False}
    nodes = [view.me, *(node for node in view.nodes.values() if node.is_up)]
    if not (found := [v for n in nodes if (v := view.published["address"].get(n.id))]):
        raise Waiting("waiting for the cluster's name")
    taken = [name for each in found for name in each["taken"]]
    address = "" if found[0]["address"] in taken else found[0]["address"]
    is_held = any(each.get("held") == address for each in found)
    return {"names": found[0]["names"], "address": address, "taken": taken, "is_held": is_held}


def add_cluster(settings: dict[str, Any], view: View) -> None:
    """Adds the settings that depend on other nodes."""
    nodes, shared = kubernetes_nodes(view), shared_address(view)
    spare = [shared["address"]] if shared["address"] else []
    # A slip in the address must not replace the authority.
    settings["names"] += shared["names"] + spare * shared["is_held"]
    settings["node_names"] = [node.name for node in nodes]
    settings["addresses"] = spare + [n.lan_address for n in nodes if ":" not in n.lan_address]
    # The view has the hooks of every role that is on, also of one that runs on other nodes only.
    if "slurm" in view.hooks:
        settings["hub"]["has_slurm"] = True
