"""Gives the files of a user's volume to that user, as their pods run under no other ids.

A pod that an earlier release admitted may have written them under any id.
"""

from pathlib import Path

from cluster_os.kubernetes import Client
from cluster_os.system import succeeds

from .common import Object, annotation, for_one
from .namespaces import UID
from .volumes import FOLDERS, NODE


def needs_old_owner(pod: Object, claim: str, uid: int) -> bool:
    spec = pod["spec"]
    claims = [
        f"{pod['metadata']['name']}-{each['name']}"
        if "ephemeral" in each
        else each.get("persistentVolumeClaim", {}).get("claimName")
        for each in spec.get("volumes", [])
    ]
    parts = [spec, *spec["containers"], *spec.get("initContainers", [])]
    return (
        claim in claims
        and pod["status"].get("phase") not in ("Succeeded", "Failed")
        and any(each.get("securityContext", {}).get("runAsUser", uid) != uid for each in parts)
    )


def change_owner(folder: Path, uid: int) -> None:
    """chown follows no link, and changes the folder itself last, which marks it as done."""
    # It can take long. A unit of this name that is still at work refuses a second.
    unit = f"--unit=cluster-os-apps-chown-{folder.name}"
    succeeds("systemd-run", "--quiet", "--collect", unit, "chown", "-RhP", f"+{uid}:+{uid}", folder)


def sync(api: Client, volumes: list[Object], node_id: str = "") -> None:
    """For the local volumes of a node, or without one for the shared volumes."""
    for volume in volumes:
        if annotation(volume, NODE) != node_id or volume["status"].get("phase") != "Bound":
            continue
        folder = FOLDERS["local" if node_id else "shared"] / volume["metadata"]["name"]
        claim = volume["spec"].get("claimRef", {})
        with for_one(volume):
            if not claim.get("namespace", "").startswith("user-") or folder.stat().st_uid != 0:
                continue
            path = f"/api/v1/namespaces/{claim['namespace']}"
            labels = (api.call("GET", path) or {}).get("metadata", {}).get("labels", {})
            uid, pods = int(labels.get(UID, 0)), api.items(f"{path}/pods")
            if uid and not any(needs_old_owner(pod, claim["name"], uid) for pod in pods):
                change_owner(folder, uid)
