#!/usr/bin/python3
"""Runs etcd on the nodes of the server set."""

import json
import time
from pathlib import Path

from cluster_os.controller import Controller
from cluster_os.system import Waiting, read_text, run, write_file
from cluster_os.view import Node, Servers, Values, View

STATE = Path("/var/lib/quorum")
UNIT, RUNNING = Path("/etc/systemd/system/quorum.service"), Path("/run/quorum.unit")


def etcdctl(node: Node, *words: str) -> str:
    return run("etcdctl", f"--endpoints={node.ipv4}:12379", "--write-out=json", *words)


def members(node: Node) -> dict[str, Values]:
    """By address."""
    listed = json.loads(etcdctl(node, "member", "list"))["members"]
    return {each["peerURLs"][0].split(":")[1].lstrip("/"): each for each in listed}


def enrol(view: View, servers: Servers) -> None:
    peers, state = [view.me.ipv4], "new"
    if servers.founded:
        peers, state = list(members(view.nodes[servers.actor])) if servers.actor else [], "existing"
    if view.me.ipv4 not in peers:
        raise Waiting("waiting to be added to etcd")
    cluster = ",".join(f"{each}=http://{each}:12380" for each in peers)
    settings = f"ETCD_INITIAL_CLUSTER={cluster}\nETCD_INITIAL_CLUSTER_STATE={state}\n"
    write_file(STATE / "cluster.env", settings)
    write_file(STATE / "id", servers.id)


def sync_members(view: View, servers: Servers) -> None:
    """A new member is a learner at first, so that a failed join cannot cost the quorum."""
    me, found = view.me, members(view.me)
    desired = {node.ipv4: node for node in view.nodes.values() if node.id in servers.members}
    for address, member in found.items():
        if address not in desired:
            etcdctl(me, "member", "remove", f"{member['ID']:x}")
        elif member.get("isLearner") and desired[address].is_up:
            etcdctl(me, "member", "promote", f"{member['ID']:x}")
    for address in desired.keys() - found:
        etcdctl(me, "member", "add", address, "--learner", f"--peer-urls=http://{address}:12380")
        raise Waiting("adding a server")


class Etcd(Controller):
    def reconcile(self, view: View) -> None:
        self.serving = self.done = ""
        if (servers := view.servers) is None:
            raise Waiting("waiting for the choice of the first server")
        is_member = view.me.id in servers.members
        if STATE.exists() and (not is_member or read_text(STATE / "id") != servers.id):
            run("systemctl", "stop", UNIT.name)
            STATE.rename(f"{STATE}.former-{int(time.time())}")
        if not is_member:
            return
        if not STATE.exists():
            enrol(view, servers)
        is_turn = servers.restarting == view.me.id or not RUNNING.exists()
        is_new = is_turn and write_file(RUNNING, UNIT.read_text())
        run("systemctl", "restart" if is_new else "start", UNIT.name)
        etcdctl(view.me, "endpoint", "health")
        self.serving = f"{servers.id}/{servers.epoch}"
        if servers.actor == view.me.id:
            sync_members(view, servers)
            # The safety rule: nothing changes without a working majority.
            if servers.change and 2 * len(servers.serving) > len(servers.members):
                self.done = servers.change.id

    def values(self, view: View) -> Values:
        serving = view.servers.serving if view.servers else []
        report = {"data": read_text(STATE / "id"), "serving": self.serving, "done": self.done}
        is_outdated = read_text(RUNNING) != UNIT.read_text()
        return {
            "server": {"eligible": True, "restart": is_outdated, **report},
            "status": "serving: " + ", ".join(view.nodes[each].name for each in serving),
        }


Etcd().run()
