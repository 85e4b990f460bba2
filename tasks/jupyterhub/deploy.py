"""deploy.py deploy | remove | ready: the hub's objects in Kubernetes, and its state."""

import base64
import hashlib
import json
import re
import secrets
import ssl
import subprocess
import sys
import time
import urllib.request
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "kubernetes"))

from cluster_kube import pki  # noqa: E402
from cluster_kube.common import KUBECONFIG, Failure, read_json, run  # noqa: E402
from cluster_kube.member import Member, distribution_of  # noqa: E402
from cluster_kube.upstream import PROGRAMS  # noqa: E402

SETTINGS = Path("/var/lib/cluster-os-jupyterhub/settings.json")
ENVIRONMENT = Path("/run/cluster-os-environments/roles.json")
RENEW_S = 180 * 86400
WORKING, FAILED = 75, 78


def kubectl(*words: str, stdin: str = "") -> str:
    own = [f"--kubeconfig={KUBECONFIG}", "--namespace=jupyter", "--request-timeout=60s"]
    return run("/usr/local/bin/kubectl", *own, *words, stdin=stdin)


def apply(manifest: str) -> None:
    kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", stdin=manifest)


def certificate(settings: dict[str, Any], kept: dict[str, str]) -> dict[str, str]:
    """A new one restarts the hub, so it is made only for a new name, or in time."""
    if settings["certificate"]:
        return {
            "tls.pem": f"{settings['certificate']}\n{settings['key']}\n",
            "names": "",
            "issued": "0",
        }
    names = {name for name in settings["names"] if re.fullmatch(r"[A-Za-z0-9*][\w.-]*", str(name))}
    before = set(kept.get("names", "").split())
    is_fresh = abs(time.time() - int(kept.get("issued", 0))) < RENEW_S
    if is_fresh and names <= before:
        return {}
    # Nodes that are down now keep their place in it.
    every = sorted(names | before if is_fresh else names)
    authority = distribution_of(Member.load().distribution).server_authority
    pem = pki.issue(authority, "JupyterHub", names=every)
    return {"tls.pem": pem, "names": " ".join(every), "issued": str(int(time.time()))}


def deploy(settings: dict[str, Any]) -> None:
    if not Member.load().is_server:
        return
    while not (prefix := (read_json(ENVIRONMENT) or {}).get("jupyter", {}).get("prefix")):
        time.sleep(1)
    apply(json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "jupyter"}}))
    found = kubectl("get", "secret", "hub", "--ignore-not-found", "--output=json")
    secret: dict[str, Any] = json.loads(found) if found else {"apiVersion": "v1", "kind": "Secret"}
    kept = {name: base64.b64decode(text).decode() for name, text in secret.get("data", {}).items()}
    data = {"cookie": secrets.token_hex(32)} | kept | certificate(settings, kept)
    data |= {"selftest": settings["token"], "settings.json": json.dumps(settings["hub"])}
    if data != kept:
        secret.setdefault("metadata", {"name": "hub"})
        secret["data"] = {
            name: base64.b64encode(text.encode()).decode() for name, text in data.items()
        }
        # Either fails if another server has been faster, and the unit tries again.
        kubectl("replace" if found else "create", "-f", "-", stdin=json.dumps(secret))
    program = [path.read_text() for path in sorted((HERE / "hub").glob("*.py"))]
    digest = hashlib.sha256(json.dumps([data, program], sort_keys=True).encode()).hexdigest()[:16]
    values = {"PREFIX": prefix, "HERE": HERE, "PORT": settings["port"], "DIGEST": digest}
    apply(
        re.sub(r"@([A-Z]+)@", lambda name: str(values[name[1]]), (HERE / "hub.yaml.in").read_text())
    )


def remove() -> None:
    """If Kubernetes or its programs' environment is being switched off too, that ends the pods."""
    is_on = (
        subprocess.run(["systemctl", "-q", "is-active", "cluster-os-kubernetes"]).returncode == 0
    )
    if is_on and (PROGRAMS / "bin/kubectl").exists() and Member.load().is_server:
        kubectl("delete", "deployments,services,pods", "--all", "--wait=false")


def ready(settings: dict[str, Any]) -> int:
    about = (read_json(ENVIRONMENT) or {}).get("jupyter", {})
    if "prefix" not in about:
        print(f"its environment: {about.get('note', 'waiting')}")
        return FAILED if about.get("failed") else WORKING
    # Through this node's own port; whose certificate it is does not matter here.
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    url = f"https://{settings['mesh_address']}:{settings['port']}/hub/health"
    try:
        urllib.request.urlopen(url, timeout=10, context=tls).close()
        return 0
    except OSError:
        # A first start waits for Kubernetes, and may be slow.
        is_new = time.time() - max(SETTINGS.stat().st_mtime, ENVIRONMENT.stat().st_mtime) < 600
        late = "the hub does not answer; see: kubectl -n jupyter describe pods"
        print("the hub is starting" if is_new else late)
        return WORKING if is_new else 1


def main(action: str) -> int:
    settings = read_json(SETTINGS)
    if action == "remove":
        remove()
    elif settings and action == "deploy":
        deploy(settings)
    elif settings:
        return ready(settings)
    return 0


try:
    sys.exit(main(sys.argv[1]))
except Failure as error:
    sys.exit(str(error))
