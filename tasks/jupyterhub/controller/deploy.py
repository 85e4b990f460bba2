"""Applies the hub's objects to Kubernetes, and deletes them."""

import base64
import hashlib
import json
import os
import re
import secrets
from pathlib import Path
from typing import Any

from cluster_os.system import Failure, read_json, run
from cluster_os.view import View

from .accounts import SETTINGS
from .certificate import certificate, names_of
from .settings import LIVE

HERE = Path(__file__).resolve().parent.parent
SOURCES = sorted([*HERE.glob("hub/*.py"), *HERE.glob("hub/templates/*")])
PROGRAM = hashlib.sha256(b"".join(map(Path.read_bytes, SOURCES))).hexdigest()


def kubectl(*words: str, stdin: str = "") -> str:
    """With a home of its own, so that it takes this node's credentials and not root's."""
    argv = ["/usr/local/bin/kubectl", "--namespace=jupyter", "--request-timeout=60s", *words]
    return run(*argv, stdin=stdin, env={"HOME": str(SETTINGS.parent), "PATH": os.defpath})


def apply(manifest: str) -> None:
    kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", stdin=manifest)


def restart_digest(secret: dict[str, str]) -> str:
    hub = {k: v for k, v in json.loads(secret["settings.json"]).items() if k not in LIVE}
    fixed = json.dumps([{**secret, "settings.json": hub}, PROGRAM], sort_keys=True)
    return hashlib.sha256(fixed.encode()).hexdigest()[:16]


def deploy(settings: dict[str, Any], prefix: str, issue: list[str]) -> None:
    apply(json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "jupyter"}}))
    found = kubectl("get", "secret", "hub", "--ignore-not-found", "--output=json")
    secret: dict[str, Any] = json.loads(found) if found else {"apiVersion": "v1", "kind": "Secret"}
    stored = {
        name: base64.b64decode(text).decode() for name, text in secret.get("data", {}).items()
    }
    data = {"cookie": secrets.token_hex(32)} | stored | certificate(settings, stored, issue)
    data |= {"selftest": settings["token"], "settings.json": json.dumps(settings["hub"])}
    if data != stored:
        secret.setdefault("metadata", {"name": "hub"})
        secret["data"] = {
            name: base64.b64encode(text.encode()).decode() for name, text in data.items()
        }
        # Either fails if another server has been faster, and the controller tries again.
        kubectl("replace" if found else "create", "-f", "-", stdin=json.dumps(secret))
    digest = restart_digest(data)
    values = {"PREFIX": prefix, "HERE": HERE, "PORT": settings["port"], "DIGEST": digest}
    values["NAMES"] = " ".join(sorted(names_of(settings)))
    values["UIDS"] = sorted(uid for uid in settings["users"].values() if uid >= 1000)
    apply(
        re.sub(r"@([A-Z]+)@", lambda name: str(values[name[1]]), (HERE / "hub.yaml.in").read_text())
    )


def remove() -> None:
    """If Kubernetes or its programs' environment is being switched off too, that ends the pods."""
    try:
        run("systemctl", "is-active", "cluster-os-kubernetes")
        kubectl("version", "--client")
    except Failure:
        return
    if read_json(SETTINGS)["is_server"]:
        kubectl("delete", "deployments,services,pods", "--all", "--wait=false")


def is_upgrading(view: View) -> bool:
    """The pod reads its program from whichever node it lands on."""
    reported = view.published["jupyterhub"]
    others = [n for n in view.nodes.values() if n.is_up and n.id in reported and n != view.me]
    return any(node.values.get("program") != PROGRAM for node in others)
