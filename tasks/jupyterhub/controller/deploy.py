"""The controller: deploys the hub from Kubernetes' acting server."""

import base64
import functools
import hashlib
import http.client
import ipaddress
import json
import os
import re
import secrets
import socket
import ssl
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any

from cluster_os import site_proxy
from cluster_os.controller import Controller, is_pending
from cluster_os.live import NOTICE
from cluster_os.system import Failure, Waiting, read_json, read_text, run, write_file
from cluster_os.view import Node, Values, View

from .accounts import ACCOUNTS, SETTINGS, read_settings, write_accounts

HERE = Path(__file__).resolve().parent.parent
UNSAVED = Path("/run/cluster-os-jupyterhub/unsaved.json")
SOURCES = sorted([*HERE.glob("hub/*.py"), *HERE.glob("hub/templates/*")])
PROGRAM = hashlib.sha256(b"".join(map(Path.read_bytes, SOURCES))).hexdigest()
LOCKED = re.findall(r"jupyterhub==(\S+)", (HERE / "jupyter-linux-64.lock").read_text())[0]
DAY_S = 86400
RENEW_S = 180 * DAY_S
# A first start waits for Kubernetes, and may be slow.
STARTUP_S = 600
# The Service hub-api of hub.yaml.in.
HUB_API = ("10.43.0.80", 8081)
# The hub's settings that it reads from its node, so that a change needs no restart. None is secret.
LIVE = {
    "admins",
    "has_marketplace",
    "idle_minutes",
    "limits",
    "max_hours",
    "name",
    "sizes",
    "tmp_gib",
}


def kubectl(*words: str, stdin: str = "") -> str:
    """With a home of its own, so that it takes this node's credentials and not root's."""
    argv = ["/usr/local/bin/kubectl", "--namespace=jupyter", "--request-timeout=60s", *words]
    return run(*argv, stdin=stdin, env={"HOME": str(SETTINGS.parent), "PATH": os.defpath})


def apply(manifest: str) -> None:
    kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", stdin=manifest)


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


def check_settings(settings: dict[str, Any]) -> None:
    """Raises for a value with which the hub would not start, or its login would not work."""
    hub, setting = settings["hub"], "jupyterhub_admins"
    try:
        for name in hub.get("admins", []):
            # JupyterHub's own rule.
            if not isinstance(name, str) or not name or "/" in name or name != name.strip():
                raise ValueError(f"{name!r} is not a user's name")
        setting = "jupyterhub_names"
        for name in settings["names"]:
            if re.fullmatch(r"[0-9.]+", str(name)):
                ipaddress.ip_address(str(name))
        setting = "jupyterhub_oidc.ca"
        if authority := (hub.get("oidc") or {}).get("ca"):
            pem = authority.encode("ascii", "ignore").decode()
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=pem)
        setting = "the secrets tls_certificate and tls_key"
        if settings.get("certificate"):
            load_certificate(f"{settings['certificate']}\n{settings['key']}\n")
    except (ValueError, ssl.SSLError) as error:
        raise Failure(f"the hub cannot use {setting}: {error}", is_final=True) from error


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


def site_network() -> dict[str, str]:
    """For the site's login, as the hub's pod has none of the node's files."""
    found = site_proxy.variables()
    return {
        "proxy": found.get("https_proxy", ""),
        "no_proxy": found.get("no_proxy", ""),
        "authorities": read_text(site_proxy.AUTHORITIES),
    }


def remove() -> None:
    """If Kubernetes or its programs' environment is being switched off too, that ends the pods."""
    try:
        run("systemctl", "is-active", "cluster-os-kubernetes")
        kubectl("version", "--client")
    except Failure:
        return
    if read_json(SETTINGS)["is_server"]:
        kubectl("delete", "deployments,services,pods", "--all", "--wait=false")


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


def is_upgrading(view: View) -> bool:
    """The pod reads its program from whichever node it lands on."""
    reported = view.published["jupyterhub"]
    others = [n for n in view.nodes.values() if n.is_up and n.id in reported and n != view.me]
    return any(node.values.get("program") != PROGRAM for node in others)


@functools.cache
def expires_soon(certificate: str, day: int) -> bool:
    """`day` ends the cached answer."""
    try:
        run("openssl", "x509", "-noout", "-checkend", str(30 * DAY_S), stdin=certificate)
    except Failure:
        return True
    return False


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
    if (own := settings.get("certificate")) and expires_soon(own, int(time.time() / DAY_S)):
        fix = "get a new one, seal it with cluster-os config seal, and set it with cluster-os config edit"
        warnings.append({"what": "its certificate has under 30 days left", "fix": fix})
    return {"warnings": warnings, "last_good": last_good}


def kubernetes_nodes(view: View) -> list[Node]:
    """Also those that are down, so that a death is no reason to deploy."""
    reported = view.published.get("kubernetes", {})
    nodes = [node for node in view.nodes.values() if node.lan_address]
    return [node for node in nodes if reported.get(node.id, {}).get("node_roles")]


def add_cluster(settings: dict[str, Any], view: View) -> None:
    """Adds the settings that depend on other nodes."""
    for node in kubernetes_nodes(view):
        settings["names"] += [node.name, node.lan_address]
    # The view has the hooks of every role that is on, also of one that runs on other nodes only.
    if "slurm" in view.hooks:
        settings["hub"]["has_slurm"] = True


def url_of(settings: dict[str, Any], view: View) -> str | None:
    host = next((node.lan_address for node in kubernetes_nodes(view) if node.is_up), None)
    if not settings or settings["url"] or not host:
        return settings.get("url") or None
    return f"https://{f'[{host}]' if ':' in host else host}:{settings['port']}"


class Hub(Controller):
    environment = "jupyter"
    interval_s = 30
    max_retry_s = 5
    inputs: object = None
    changed_at = 0.0
    deployed_at = 0.0
    is_rolling = False
    has_answered = False

    def reconcile(self, view: View) -> None:
        settings, kubernetes = read_json(SETTINGS), view.local.get("kubernetes", {})
        if settings is None:
            if view.published.get("kubernetes", {}).get(view.me.id, {}).get("node_roles"):
                raise Waiting("the hub is being installed")
            return
        if view.users is not None:
            write_accounts(view.users, settings["homes"])
        check_settings(settings)
        live = {key: value for key, value in settings["hub"].items() if key in LIVE}
        if notice := read_text(NOTICE):
            live["notice"] = notice
        write_file(ACCOUNTS / "settings-v1.json", json.dumps(live), 0o644)
        settings, prefix = read_settings(), view.environment(self.environment)
        add_cluster(settings, view)
        if oidc := settings["hub"].get("oidc"):
            oidc.update(site_network())
        now, inputs = time.monotonic(), (settings, prefix, kubernetes)
        if inputs != self.inputs:
            self.inputs, self.changed_at, self.deployed_at = inputs, now, 0
        # Daily by the wall clock, to renew the certificate in time.
        is_due = abs(time.time() - self.deployed_at) > DAY_S
        if kubernetes.get("acts_for") and is_due and not is_upgrading(view):
            deploy(settings, prefix, kubernetes["issue"])
            self.changed_at, self.deployed_at, self.is_rolling = now, time.time(), True
        # The old pod still answers for a moment.
        if self.is_rolling:
            rollout = kubectl("rollout", "status", "deployment/hub", "--watch=false")
            self.is_rolling = "successfully rolled out" not in rollout
        answers = is_answering(settings)
        self.has_answered |= answers
        if answers and not self.is_rolling:
            return
        is_starting = now - self.changed_at < STARTUP_S
        if is_starting and (answers or not self.has_answered):
            raise Waiting("the hub is starting")
        # A hub that restarts is an outage for its users, but no failure of the role yet.
        self.grace_s = STARTUP_S if is_starting else Controller.grace_s
        raise Failure("the hub does not answer; see: kubectl -n jupyter describe pods")

    def values(self, view: View) -> Values:
        settings = read_json(SETTINGS) or {}
        environment = view.local.get("environments", {}).get("jupyter", {})
        status = (url := url_of(settings, view)) and f"{url}, or the same port of any node"
        return {
            "program": PROGRAM,
            "status": status,
            "invitation_url": url and f"{url}/hub/invite",
            "protection": protection(settings, environment),
        }
