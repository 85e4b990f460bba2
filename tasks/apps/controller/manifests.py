"""Applies the playbook's manifests: the storage classes, Traefik, and the rules for users."""

import json
import os
import re

from cluster_os.system import read_text, run

from .common import STATE, Object, annotation

# A Service with it gets the TLS connections that no Ingress takes. It lists the Service's names.
DEFAULT_FOR = "cluster-os/default-tls-for"
# On the same Service: ADDRESS:PORT, and the names whose plain HTTP requests go there.
PLAIN_FOR = "cluster-os/plain-http-for"
# Users cannot write there.
TRUSTED = "jupyter"


def owners_of(ingresses: list[Object]) -> dict[str, str]:
    """By host, the namespace of the oldest Ingress that has it. CEL needs one entry for the type."""
    newest_first = sorted(ingresses, key=lambda e: e["metadata"]["creationTimestamp"], reverse=True)
    return {"": ""} | {
        rule["host"]: each["metadata"]["namespace"]
        for each in newest_first
        for rule in each["spec"].get("rules", [])
        if re.fullmatch(r"[a-z0-9.-]+", rule.get("host", ""))
    }


def groups_policy(nodes: list[Object]) -> str:
    """`Strict` ignores an image's /etc/group. A node with containerd 1 refuses such a pod."""
    able, unable = False, False
    for status in (node["status"] for node in nodes):
        if status.get("features", {}).get("supplementalGroupsPolicy"):
            able = True
        elif ("Ready", "True") in [(e["type"], e["status"]) for e in status.get("conditions", [])]:
            unable = True
    return "Strict" if able and not unable else "Merge"


def plain_routes(wanted: str) -> Object:
    address, *names = re.findall(r"[a-z0-9.:-]+", wanted) or [""]
    if not names:
        return {}
    rule = " || ".join(f"Host(`{name}`)" for name in names)
    router = {"entryPoints": ["web"], "rule": rule, "service": "plain", "priority": 1}
    servers = {"loadBalancer": {"servers": [{"url": f"http://{address}"}]}}
    return {"http": {"routers": {"plain": router}, "services": {"plain": servers}}}


def render(services: list[Object], ingresses: list[Object], prefix: str, groups: str) -> str:
    default = [
        each
        for each in services
        if each["metadata"]["namespace"] == TRUSTED and annotation(each, DEFAULT_FOR)
    ]
    routes, names = {}, []
    for service in default[:1]:
        address = f"{service['spec']['clusterIP']}:{service['spec']['ports'][0]['port']}"
        router = {
            "entryPoints": ["websecure"],
            "rule": "HostSNI(`*`)",
            "service": "default",
            "tls": {"passthrough": True},
        }
        servers = {"loadBalancer": {"servers": [{"address": address}]}}
        routes["tcp"] = {"routers": {"default": router}, "services": {"default": servers}}
        names = re.findall(r"[a-z0-9*][a-z0-9._-]*", annotation(service, DEFAULT_FOR).lower())
        routes |= plain_routes(annotation(service, PLAIN_FOR))
    values = {"PREFIX": prefix, "ROUTES": json.dumps(routes), "NAMES": str(names or [""])}
    values["OWNERS"] = str(owners_of(ingresses))
    values["GROUPS_POLICY"] = groups
    return re.sub(r"@([A-Z_]+)@", lambda name: values[name[1]], read_text(STATE / "manifests.yaml"))


def apply(manifests: str, kubeconfig: str) -> None:
    kubectl = ["/usr/local/bin/kubectl", "--request-timeout=60s", "apply", "--server-side"]
    env = {"HOME": "/run/cluster-os-apps", "PATH": os.defpath, "KUBECONFIG": kubeconfig}
    run(*kubectl, "--force-conflicts", "-f", "-", stdin=manifests, env=env, timeout=300)
