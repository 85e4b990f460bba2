"""The ports 443 and 80 of this node, which lead to the hub."""

from cluster_os.system import run, succeeds
from cluster_os.view import Values

UNITS = {443: "cluster-os-hub-https", 80: "cluster-os-hub-http"}


def wanted_ports(settings: Values) -> list[int]:
    """With the role apps, its ingress has both."""
    return [] if "apps" in settings["roles"] else [443, *[80] * settings["has_http"]]


class WebPorts:
    def __init__(self) -> None:
        self.warnings: list[Values] = []
        self._applied: object = None

    def apply(self, wanted: list[int], revision: int) -> None:
        """Links need only port 443, so only that is tried again."""
        if (wanted, revision) == self._applied and not self.warnings:
            return
        self.warnings = []
        for port, unit in UNITS.items():
            if port not in wanted:
                run("systemctl", "stop", f"{unit}.socket", f"{unit}.service")
            elif not succeeds("systemctl", "start", f"{unit}.socket"):
                succeeds("systemctl", "reset-failed", f"{unit}.socket")
                what = f"NODE: another program has port {port}, so the hub's links fail there"
                fix = f"stop that program; ss -tlnp sport {port} on NODE names it"
                self.warnings += [{"what": what, "fix": fix}] * (port == 443)
        self._applied = wanted, revision
