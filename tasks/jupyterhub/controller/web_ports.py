"""The ports 443 and 80 of this node, which lead to the hub. With the role apps, its ingress has them."""

from cluster_os.system import invocation, run, succeeds
from cluster_os.view import Values

UNITS = {443: "cluster-os-hub-https", 80: "cluster-os-hub-http"}


def forward(is_wanted: bool) -> list[Values]:
    """Returns the warnings. Links need only port 443."""
    warnings = []
    for port, unit in UNITS.items():
        is_on = bool(invocation(f"{unit}.socket"))
        if is_on and not is_wanted:
            run("systemctl", "stop", f"{unit}.socket", f"{unit}.service")
        if is_wanted and not is_on and not succeeds("systemctl", "start", f"{unit}.socket"):
            succeeds("systemctl", "reset-failed", f"{unit}.socket")
            what = f"NODE: another program has port {port}, so the hub's links fail there"
            fix = f"stop that program; ss -tlnp sport {port} on NODE names it"
            warnings += [{"what": what, "fix": fix}] * (port == 443)
    return warnings
