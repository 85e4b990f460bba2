"""Gives chrony the time servers that DHCP names and, without SLURM, three of the nodes. Also keeps
the time over a flat battery."""

import re
import time
from pathlib import Path

from cluster_os.system import read_text, succeeds, write_file
from cluster_os.view import View

# The playbook writes it if the role keeps the time.
SETTINGS = Path("/etc/chrony/conf.d/cluster-os-system.conf")
# Debian's chrony has hooks for other DHCP clients than systemd-networkd.
NETWORKD = Path("/run/systemd/netif/state")
SOURCES = Path("/run/chrony-dhcp/cluster-os.sources")
# At boot, systemd advances a clock that is behind this file's time. `chronyd -s` would do the
# same, but would also load a wrong hardware clock at each restart of chrony.
EPOCH = Path("/usr/lib/clock-epoch")
EPOCH_STEP_S = 600
PEERS = 3


def peers_of(view: View) -> list[str]:
    """With SLURM the nodes follow its leader, and the playbook does not write `orphan`."""
    if not re.search(r"(?m)^local .* orphan$", read_text(SETTINGS)):
        return []
    addresses = sorted(n.ipv4 for n in view.nodes.values() if re.fullmatch(r"[0-9.]+", n.ipv4))
    return [each for each in addresses[:PEERS] if each != view.me.ipv4]


def keep(view: View) -> None:
    if not SETTINGS.exists():
        return
    named = " ".join(re.findall(r"(?m)^NTP=(.*)$", read_text(NETWORKD))).split()
    sources = "".join(f"server {each} iburst\n" for each in named + peers_of(view))
    if sources != read_text(SOURCES):
        write_file(SOURCES, sources, 0o644)
        SOURCES.parent.chmod(0o755)
        succeeds("chronyc", "reload", "sources")
    if not EPOCH.exists() or abs(time.time() - EPOCH.stat().st_mtime) > EPOCH_STEP_S:
        EPOCH.touch()
