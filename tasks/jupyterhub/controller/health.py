"""Whether the hub answers, and the warnings about it."""

import hashlib
import http.client
import re
import socket
import ssl
import time
import urllib.request
from pathlib import Path
from typing import Any

from cluster_os.controller import is_pending
from cluster_os.system import read_json
from cluster_os.view import Values

from .accounts import UNSAVED
from .authority import DAY_S
from .certificate import expires_soon, has_name, names_of
from .deploy import HERE

LOCKED = re.findall(r"jupyterhub==(\S+)", (HERE / "jupyter-linux-64.lock").read_text())[0]
# The Service hub-api of hub.yaml.in.
HUB_API = ("10.43.0.80", 8081)


def is_answering(settings: dict[str, Any]) -> bool:
    """Through this node's own port; whose certificate it is does not matter here."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    url = f"https://{settings['mesh_address']}:{settings['port']}/hub/health"
    try:
        # A local connection to a NodePort without pods leaves a conntrack entry for two minutes, and
        # whoever gets the same source port in that time is refused too. A ClusterIP leaves none.
        socket.create_connection(HUB_API, timeout=10).close()
        urllib.request.urlopen(url, timeout=10, context=tls).close()
    except (OSError, http.client.HTTPException):
        return False
    return True


def is_serving(settings: dict[str, Any], fingerprint: str) -> bool:
    """Whether the hub presents that certificate."""
    pem = ssl.get_server_certificate((settings["mesh_address"], settings["port"]), timeout=10)
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem)).digest().hex(":").upper() == fingerprint


def outdated(environment: Values) -> list[dict[str, str]]:
    """After an upgrade the old environment stays if it is a packed file, or the new one fails."""
    if is_pending(environment) or "prefix" not in environment:
        return []
    for found in Path(environment["prefix"]).glob("lib/python*/site-packages/jupyterhub-[0-9]*"):
        version = found.stem.partition("-")[2]
        if numbers_of(version) < numbers_of(LOCKED):
            what = f"it runs JupyterHub {version}, without the security fixes of {LOCKED}"
            fix = "add a new role.jupyter with cluster-os env add: see docs/operate/updates.md"
            return [{"what": what, "fix": fix}]
    return []


def numbers_of(version: str) -> list[int]:
    return [int(each) for each in re.findall(r"\d+", version)]


def protection(settings: dict[str, Any], environment: Values) -> Values:
    warnings, last_good = outdated(environment), {}
    if invalid := [
        name for name in settings.get("names", []) if str(name) not in names_of(settings)
    ]:
        what = f"jupyterhub_names: {invalid[0]} is not a DNS name, so the certificate lacks it"
        warnings.append({"what": what, "fix": "write it like hub.example.org"})
    # The hub repeats it while it lasts.
    if (unsaved := read_json(UNSAVED)) and time.time() - unsaved["at"] < 90:
        what = f"its database is not being saved: {unsaved['reason']}"
        warnings.append({"what": what, "fix": "see: kubectl -n jupyter logs deployment/hub"})
        last_good["database"] = unsaved["since"]
    if own := settings.get("certificate"):
        fix = "get a new one, and run: cluster-os certificate install FILE KEY"
        if expires_soon(own, int(time.time() / DAY_S)):
            warnings.append({"what": "its certificate has under 30 days left", "fix": fix})
        if (name := settings.get("domain") or settings.get("name")) and not has_name(own, name):
            warnings.append({"what": f"its certificate is not for the name {name}", "fix": fix})
    return {"warnings": warnings, "last_good": last_good}
