"""Lets users ssh between nodes: each node knows the others' host keys, and accepts their word on a user."""

import re
from pathlib import Path

from cluster_os.system import read_text, write_file
from cluster_os.view import Node, Values

SSH = Path("/etc/ssh")
KEY = re.compile(r"(?:ssh-ed25519|ecdsa-sha2-nistp\d{3}|ssh-rsa) [A-Za-z0-9+/]{60,1500}={0,2}")
NAME = re.compile(r"[a-z0-9][a-z0-9-]*")
BEGIN, END = "# BEGIN cluster-os\n", "# END cluster-os\n"


def published(has_clashes: bool) -> Values:
    """On a node with a clash, a local account has the name of somebody else."""
    for kind in ("ed25519", "ecdsa", "rsa"):
        if key := KEY.match(read_text(SSH / f"ssh_host_{kind}_key.pub")):
            return {"host_key": key[0], "vouches": not has_clashes}
    return {}


def write_block(path: Path, lines: list[str]) -> None:
    """The site's own lines stay."""
    before, _, rest = read_text(path).partition(BEGIN)
    before += "\n" if before and not before.endswith("\n") else ""
    block = "".join(f"{line}\n" for line in lines)
    write_file(path, before + BEGIN + block + END + rest.partition(END)[2], 0o644)


def trust(members: list[Node]) -> None:
    nodes = [
        node
        for node in members
        if node.ipv4
        and NAME.fullmatch(node.name)
        and KEY.fullmatch(str(node.values.get("host_key")))
    ]
    keys = [f"{node.name},{node.ipv4} {node.values['host_key']}" for node in nodes]
    write_block(SSH / "ssh_known_hosts", keys)
    # By mesh address, which only that node can send from.
    write_block(SSH / "shosts.equiv", [n.ipv4 for n in nodes if n.values.get("vouches") is True])
    hosts = [f"Host {node.name} {node.ipv4}\n  HostbasedAuthentication yes" for node in nodes]
    write_block(SSH / "ssh_config.d/cluster-os-users.conf", ["EnableSSHKeysign yes", *hosts])
