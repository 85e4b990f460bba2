"""The storage classes `shared` and `local`. A volume is a folder, which only root can reach."""

import os
import re
import time
from pathlib import Path

from cluster_os.kubernetes import Client
from cluster_os.retained import Retained, used_bytes
from cluster_os.system import Failure, log, succeeds
from cluster_os.view import Values

from .common import SHARED, STATE, Object, annotation, for_one, warn

PROVISIONER = "cluster-os/folder"
FOLDERS = {"shared": SHARED / "volumes", "local": STATE / "volumes"}
MADE_BY = "pv.kubernetes.io/provisioned-by"
# The id of a local volume's node. A machine that is installed again has another, and does not
# make an empty folder in place of the lost one.
NODE = "cluster-os/node"
VOLUMES = "/api/v1/persistentvolumes"


def ours(volumes: list[Object]) -> list[Object]:
    return [
        each
        for each in volumes
        if annotation(each, MADE_BY) == PROVISIONER
        and re.fullmatch(r"pvc-[0-9a-f-]{36}", each["metadata"]["name"])
    ]


def is_deleted(volume: Object) -> bool:
    policy = volume["spec"]["persistentVolumeReclaimPolicy"]
    return bool(volume["status"].get("phase") == "Released" and policy == "Delete")


def require_shared() -> None:
    if not os.path.ismount(SHARED.parent):
        raise Failure(f"{SHARED.parent} is not mounted")
    SHARED.mkdir(mode=0o755, exist_ok=True)


def create(folder: Path) -> None:
    """A pod may run as any user."""
    folder.parent.mkdir(mode=0o700, exist_ok=True)
    if not folder.exists():
        draft = folder.with_name(".new")
        draft.mkdir(exist_ok=True)
        draft.chmod(0o777)
        draft.rename(folder)


def set_aside(folder: Path, claim: Object) -> None:
    if folder.exists():
        name = f"{int(time.time())}_{claim['namespace']}_{claim['name'][:100]}_{folder.name}"
        (folder.parent / "deleted").mkdir(exist_ok=True)
        log(f"the volume is kept for a while as {folder.rename(folder.parent / 'deleted' / name)}")


def expired(parent: Path, now: float, days: float) -> list[Path]:
    times = {old: old.name.partition("_")[0] for old in parent.glob("deleted/*_*")}
    return [old for old, at in times.items() if at.isdigit() and now - int(at) > days * 86400]


class Deleted:
    """The volumes that were set aside in one of FOLDERS."""

    def __init__(self, parent: Path, what: str) -> None:
        self._folder = parent / "deleted"
        fix = f"lower roles.apps.vars.apps_deleted_volume_days, or remove some from {self._folder}"
        self._retained = Retained(what, fix)

    def expire(self, days: float) -> list[Values]:
        """Returns the warnings about those that stay."""
        folder = self._folder
        for old in expired(folder.parent, time.time(), days):
            # It can take hours. A unit of this name that is still at work refuses a second.
            unit = f"--unit=cluster-os-apps-delete-{old.name[-36:]}"
            succeeds(
                "systemd-run", "--quiet", "--collect", unit, "rm", "-rf", "--one-file-system", old
            )
        kept = set(folder.glob("*"))
        return self._retained.warnings(folder, lambda: used_bytes(folder), kept) if kept else []


def sync_local(volumes: list[Object], node_id: str) -> list[str]:
    """Returns the names of this node's volumes that it has set aside."""
    released = []
    for volume in (each for each in volumes if annotation(each, NODE) == node_id):
        folder = FOLDERS["local"] / volume["metadata"]["name"]
        if is_deleted(volume):
            set_aside(folder, volume["spec"]["claimRef"])
            released.append(folder.name)
        else:
            create(folder)
    return released[:50]


def volume_for(claim: Object, node: str = "", node_id: str = "") -> Object:
    about, spec = claim["metadata"], claim["spec"]
    name, kind = f"pvc-{about['uid']}", spec["storageClassName"]
    path = str(FOLDERS[kind] / name)
    term = {
        "matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]
    }
    # `Directory` keeps a pod waiting while /shared is not mounted.
    source = (
        {"local": {"path": path}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
        if node
        else {"hostPath": {"path": path, "type": "Directory"}}
    )
    return {
        "metadata": {"name": name, "annotations": {MADE_BY: PROVISIONER, NODE: node_id}},
        "spec": {
            "storageClassName": kind,
            "accessModes": spec["accessModes"],
            "capacity": {"storage": spec["resources"]["requests"]["storage"]},
            "persistentVolumeReclaimPolicy": "Delete",
            "claimRef": {key: about[key] for key in ("name", "namespace", "uid")},
            **source,
        },
    }


def provision(api: Client, volumes: list[Object], ids: dict[str, str]) -> None:
    """`ids`: of the members, by name."""
    existing = {each["metadata"]["name"] for each in volumes}
    for claim in api.items("/api/v1/persistentvolumeclaims"):
        with for_one(claim):
            spec, name = claim["spec"], f"pvc-{claim['metadata']['uid']}"
            kind = spec.get("storageClassName")
            is_ours = annotation(claim, "volume.kubernetes.io/storage-provisioner") == PROVISIONER
            if not is_ours or kind not in FOLDERS or spec.get("volumeName") or name in existing:
                continue
            node = (
                annotation(claim, "volume.kubernetes.io/selected-node") if kind == "local" else ""
            )
            if (
                spec.get("volumeMode") == "Block"
                or {"dataSource", "dataSourceRef", "selector"} & spec.keys()
            ):
                message = "a volume is an empty folder: no block device, data source or selector"
                warn(api, "PersistentVolumeClaim", claim, "ProvisioningFailed", message)
            elif kind == "shared":
                require_shared()
                create(FOLDERS[kind] / name)
                api.call("POST", VOLUMES, volume_for(claim))
            elif node in ids:
                api.call("POST", VOLUMES, volume_for(claim, node, ids[node]))


def reclaim(api: Client, volumes: list[Object], released: dict[str, list[str]]) -> None:
    """`released`: by the id of each member, the local volumes that it has set aside."""
    for volume in filter(is_deleted, volumes):
        with for_one(volume):
            name, node = volume["metadata"]["name"], annotation(volume, NODE)
            if not node:
                require_shared()
                set_aside(FOLDERS["shared"] / name, volume["spec"]["claimRef"])
            if node not in released or name in released[node]:
                api.call("DELETE", f"{VOLUMES}/{name}")
