"""Applies the hub's objects to Kubernetes, and deletes them."""

import hashlib
import json
import re
import secrets
from pathlib import Path
from typing import Any

from cluster_os import holders
from cluster_os.system import Failure, read_json, run, succeeds
from cluster_os.view import View

from .accounts import SETTINGS
from .authority import is_address
from .certificate import FOLLOWED, certificate, names_of, summary
from .settings import LIVE
from .stored import Secret, kubectl

HERE = Path(__file__).resolve().parent.parent
SOURCES = sorted([*HERE.glob("hub/*.py"), *HERE.glob("hub/proxy/*"), *HERE.glob("hub/templates/*")])
PROGRAM = hashlib.sha256(b"".join(map(Path.read_bytes, SOURCES))).hexdigest()


def apply(manifest: str) -> None:
    kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", stdin=manifest)


def restart_digest(secret: dict[str, str]) -> str:
    hub = {k: v for k, v in json.loads(secret["settings.json"]).items() if k not in LIVE}
    rest = {key: value for key, value in secret.items() if key not in FOLLOWED}
    fixed = json.dumps([{**rest, "settings.json": hub}, PROGRAM], sort_keys=True)
    return hashlib.sha256(fixed.encode()).hexdigest()[:16]


def admit(users: dict[str, int]) -> None:
    """Lets the hub start pods as these users. It is all that a new user needs of Kubernetes."""
    uids = sorted(uid for uid in users.values() if uid >= 1000)
    apply((HERE / "policy.yaml.in").read_text().replace("@UIDS@", str(uids)))


def deploy(settings: dict[str, Any], prefix: str, by_acme: str) -> dict[str, Any]:
    """Returns the summary of the certificate."""
    apply(json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "jupyter"}}))
    secret = Secret("hub")
    data = {"cookie": secrets.token_hex(32)} | secret.data
    data |= certificate(settings, secret.data, by_acme)
    data |= {"selftest": settings["token"], "settings.json": json.dumps(settings["hub"])}
    secret.write(data)
    digest = restart_digest(data)
    values = {"PREFIX": prefix, "HERE": HERE, "PORT": settings["port"], "DIGEST": digest}
    names = sorted(names_of(settings))
    values["NAMES"] = " ".join([*names, *settings["node_names"], *settings["addresses"]])
    values["PLAIN"] = " ".join(name for name in names if "*" not in name and not is_address(name))
    admit(settings["users"])
    apply(
        re.sub(r"@([A-Z]+)@", lambda name: str(values[name[1]]), (HERE / "hub.yaml.in").read_text())
    )
    return summary(data, by_acme)


def remove() -> None:
    """If Kubernetes or its programs' environment is being switched off too, that ends the pods."""
    succeeds("scancel", *holders.SELECTION)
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
