"""The hub's certificate: its names, when it is renewed, and when a site's own expires."""

import functools
import re
import ssl
import tempfile
import time
from typing import Any

from cluster_os.system import Failure, run

DAY_S = 86400
RENEW_S = 180 * DAY_S


def names_of(settings: dict[str, Any]) -> set[str]:
    names = map(str, settings["names"])
    return {name for name in names if re.fullmatch(r"[A-Za-z0-9*][\w.-]*", name)}


def certificate(
    settings: dict[str, Any], stored: dict[str, str], issue: list[str]
) -> dict[str, str]:
    """A new one restarts the hub, so it is made only for a new name, or in time."""
    if settings["certificate"]:
        return {
            "tls.pem": f"{settings['certificate']}\n{settings['key']}\n",
            "names": "",
            "issued": "0",
        }
    names = names_of(settings)
    before = set(stored.get("names", "").split())
    is_fresh = abs(time.time() - int(stored.get("issued", 0))) < RENEW_S
    if is_fresh and names & set(settings.get("needed_names") or names) <= before:
        return {}
    # Nodes that are down now keep their place in it.
    every = sorted(names | before if is_fresh else names)
    pem = run(*issue, "JupyterHub", *every)
    return {"tls.pem": pem, "names": " ".join(every), "issued": str(int(time.time()))}


def load_certificate(pem: str) -> None:
    with tempfile.NamedTemporaryFile("w", dir="/dev/shm") as file:
        file.write(pem)
        file.flush()
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(file.name, password="")


@functools.cache
def expires_soon(certificate: str, day: int) -> bool:
    """`day` ends the cached answer."""
    try:
        run("openssl", "x509", "-noout", "-checkend", str(30 * DAY_S), stdin=certificate)
    except Failure:
        return True
    return False
