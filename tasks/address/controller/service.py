"""The controller: runs the name's sshd, and publishes the names for the hub and for `status`."""

from pathlib import Path

from cluster_os.controller import Controller
from cluster_os.system import Waiting, read_json, read_text
from cluster_os.view import Node, Values, View

from . import lan, ssh
from .common import HELD, LEFT_OUT, PROBLEM, SETTINGS, TAKEN, require_free

LEADER = Path("/run/cluster-os-leader/address")


def serving_nodes(view: View) -> list[Node]:
    """Only a node of Kubernetes forwards to the hub. Its servers come first: they do not sleep."""
    reported = view.published.get("kubernetes", {})
    roles = {node: values.get("node_roles") or [] for node, values in reported.items()}
    up = [node for node in view.nodes.values() if node.is_up or node.id == view.me.id]
    inside = [node for node in up if roles.get(node.id)]
    return sorted(inside, key=lambda node: "k8s-server" not in roles[node.id]) or up


def ssh_command(settings: Values) -> str:
    """A node's own address has its own key on port 22."""
    name = settings["names"][0]
    return f"ssh USER@{name}" if settings["address"] else f"ssh -p {ssh.PORT} USER@{name}"


class Address(Controller):
    secret = key = fingerprint = ""
    has_ssh = has_released = False

    def reconcile(self, view: View) -> None:
        if not self.has_released and not LEADER.exists():
            lan.release()
        self.has_released = True
        if view.me not in serving_nodes(view):
            LEFT_OUT.touch()
        else:
            LEFT_OUT.unlink(missing_ok=True)
        settings = read_json(SETTINGS)
        require_free(view, settings["address"])
        if not settings["has_ssh"]:
            self.has_ssh = False
            return ssh.stop()
        if not (secret := view.secrets.get("host_key")):
            raise Waiting("waiting for the role's secret")
        if secret != self.secret:
            (self.key, self.fingerprint), self.secret = ssh.host_key(secret), secret
        self.has_ssh = ssh.serve(self.key)
        # The role users starts the machine's sshd with the first user who needs it.
        self.interval_s = 60 if self.has_ssh else 5

    def values(self, view: View) -> Values:
        settings, taken = read_json(SETTINGS), read_json(TAKEN) or {}
        fix = "choose another name: cluster-os config set vars.hub_name NAME.local"
        warnings = [
            {"what": f"the name {name} belongs to the machine {address}", "fix": fix}
            for name, address in taken.items()
        ]
        command = ssh_command(settings) if self.has_ssh else ""
        return {
            "names": settings["names"],
            "address": settings["address"],
            "nodes": [node.lan_address for node in serving_nodes(view)[:3]],
            "taken": [*taken, *([settings["address"]] if read_text(PROBLEM) else [])],
            "held": read_text(HELD) or None,
            "ssh": command and f"{command} (host key {self.fingerprint})",
            "ssh_port": ssh.PORT if self.has_ssh else 22,
            "status": command or settings["names"][0],
            "protection": {"warnings": warnings},
        }
