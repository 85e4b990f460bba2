"""For the playbook: checks the settings on standard input, and names the first mistake."""

import json
import re
import sys
from typing import Any

import sizes

MAX_SIZES = 20
DOMAIN = r"([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*"


def is_amount(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and value >= 0


def size_mistake(listed: object, max_hours: float) -> str:
    if not isinstance(listed, list) or len(listed) > MAX_SIZES:
        return f"must be a list of at most {MAX_SIZES} sizes"
    for at, size in enumerate(listed):
        if not isinstance(size, dict) or not size.keys() <= {"name", *sizes.UNITS}:
            return "takes sizes such as {name: Small, cpus: 1, memory: 2, gpus: 0}"
        name = size.get("name")
        if not isinstance(name, str) or name in ["", *(each["name"] for each in listed[:at])]:
            return "needs a different name for each size, as text"
        try:
            sizes.checked(size, [], max_hours)
        except ValueError as error:
            return f"has a mistake in {name}. {error}"
    return ""


def oidc_mistake(oidc: object, has_secret: bool) -> str:
    keys = {"issuer", "client_id", "name", "claim", "ca"}
    if not isinstance(oidc, dict) or not {"issuer", "client_id"} <= oidc.keys() <= keys:
        return "needs issuer and client_id, and may have name, claim and ca"
    if not all(isinstance(each, str) for each in oidc.values()):
        return "takes text only; put a number in quotes"
    if not oidc["issuer"].startswith("https://"):
        return "needs an issuer that starts with https://"
    return "" if has_secret else "needs the role's secret oidc_secret"


def mistake(given: dict[str, Any]) -> str:
    limits, domain = given["limits"], given["domain"]
    if why := size_mistake(given["sizes"], given["max_hours"]):
        return f"jupyterhub_sizes {why}"
    is_known = isinstance(limits, dict) and limits.keys() <= {"notebooks", *sizes.UNITS}
    if not is_known or not all(map(is_amount, limits.values())):
        return "jupyterhub_limits takes numbers under notebooks, cpus, memory and gpus"
    if not is_amount(given["idle_minutes"]):
        return "jupyterhub_idle_minutes must be a number, or 0 for never"
    if domain is not None and not re.fullmatch(DOMAIN, str(domain)):
        return "jupyterhub_domain must be a DNS name in lowercase, such as hub.example.org"
    if given["oidc"] is not None and (why := oidc_mistake(given["oidc"], given["has_oidc_secret"])):
        return f"jupyterhub_oidc {why}"
    return ""


if __name__ == "__main__":
    sys.exit(mistake(json.load(sys.stdin)) or None)
