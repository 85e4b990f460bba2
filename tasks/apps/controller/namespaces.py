"""A namespace and a kubeconfig for each user of the chosen group."""

import base64
import os
import re
import time
from dataclasses import dataclass, replace
from urllib.parse import quote

from cluster_os.days import today
from cluster_os.kubernetes import Client, kubeconfig_of
from cluster_os.system import Failure, log, write_file

from . import resets
from .common import SHARED, Object, annotation, for_one
from .volumes import require_shared

ACCESS = SHARED / "access"
UID = "cluster-os/uid"
SUSPENDED = "cluster-os/suspended"
RBAC = "rbac.authorization.k8s.io"
NAME = "cluster-os-user"
# Nodes and pods reach it alike.
SERVER = "https://10.43.0.1"
LIMITS = {
    "type": "Container",
    "default": {"memory": "512Mi", "ephemeral-storage": "10Gi"},
    "defaultRequest": {"cpu": "20m", "memory": "64Mi", "ephemeral-storage": "1Mi"},
}
# A user can delete their own token, so all is applied again after this time.
REPAIR_S = 3600


@dataclass(frozen=True)
class User:
    name: str
    uid: int
    expires: str = ""
    reset: str = ""

    @property
    def namespace(self) -> str:
        """No plain name gives two dashes before a number."""
        is_plain = re.fullmatch(r"(?!.*--)[a-z0-9-]{0,57}[a-z0-9]", self.name)
        safe = re.sub(r"[^a-z0-9]+", "-", self.name)[:40]
        return f"user-{self.name}" if is_plain else f"user-{safe}--{self.uid}"

    @property
    def is_current(self) -> bool:
        return not self.expires or today() <= self.expires


def apply(api: Client, namespace: str, kind: str, body: Object, version: str = "v1") -> None:
    root = "/api/v1" if version == "v1" else f"/apis/{version}"
    metadata = {"name": NAME, **body.get("metadata", {})}
    manifest = {"apiVersion": version, "kind": kind, **body, "metadata": metadata}
    api.apply(f"{root}/namespaces/{namespace}/{kind.lower()}s/{NAME}", manifest)


def mark(api: Client, name: str, uid: str, is_suspended: bool) -> None:
    # The warning would be about a chart's template, before its pods get their defaults.
    labels = {
        UID: uid,
        "pod-security.kubernetes.io/enforce": "restricted",
        "pod-security.kubernetes.io/warn": "baseline",
    }
    metadata = {"name": name, "labels": labels, "annotations": {SUSPENDED: "true" * is_suspended}}
    api.apply(
        f"/api/v1/namespaces/{name}",
        {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata},
    )


def grant(api: Client, user: User, quota: Object) -> bool:
    """False until Kubernetes has made the token."""
    name = user.namespace
    mark(api, name, str(user.uid), False)
    hard = {key: str(value) for key, value in quota.items()}
    try:
        apply(api, name, "ResourceQuota", {"spec": {"hard": hard}})
    except Failure as error:
        # The former quota stays in force.
        raise Failure(f"apps_quota cannot be applied: {error}") from error
    apply(api, name, "LimitRange", {"spec": {"limits": [LIMITS]}})
    apply(api, name, "ServiceAccount", resets.renew(api, name, NAME, user.reset))
    binding = {
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": "admin"},
        "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": name}],
    }
    apply(api, name, "RoleBinding", binding, f"{RBAC}/v1")
    of_account = {"annotations": {"kubernetes.io/service-account.name": NAME}}
    apply(
        api, name, "Secret", {"metadata": of_account, "type": "kubernetes.io/service-account-token"}
    )
    data = (api.call("GET", f"/api/v1/namespaces/{name}/secrets/{NAME}") or {}).get("data", {})
    if not {"token", "ca.crt"} <= data.keys():
        return False
    write_file(ACCESS / user.name, kubeconfig(name, data), 0o400)
    os.chown(ACCESS / user.name, user.uid, 0)
    return True


def kubeconfig(namespace: str, data: dict[str, str]) -> str:
    token = base64.b64decode(data["token"]).decode(errors="replace")
    return kubeconfig_of(NAME, SERVER, data["ca.crt"], {"token": token}, namespace=namespace)


def suspend(api: Client, namespace: Object) -> None:
    """Ends all access, pods and load balancers. The rest stays, in case it was a mistake."""
    name = namespace["metadata"]["name"]
    log(f"suspending the namespace {name}")
    bindings = f"/apis/{RBAC}/v1/namespaces/{name}/rolebindings"
    api.call("DELETE", bindings)
    # One with a finalizer would stay in force.
    for each in api.items(bindings):
        path = f"{bindings}/{quote(each['metadata']['name'], safe='')}"
        api.call("PATCH", path, {"metadata": {"finalizers": None}}, "merge-patch+json")
    for each in api.items(f"/api/v1/namespaces/{name}/services"):
        if each["spec"]["type"] == "LoadBalancer":
            api.call("DELETE", f"/api/v1/namespaces/{name}/services/{each['metadata']['name']}")
    api.call("DELETE", f"/api/v1/namespaces/{name}/serviceaccounts/{NAME}")
    apply(api, name, "ResourceQuota", {"spec": {"hard": {"pods": "0"}}})
    api.call("DELETE", f"/api/v1/namespaces/{name}/pods")
    mark(api, name, namespace["metadata"]["labels"][UID], True)


class Namespaces:
    def __init__(self) -> None:
        # By user: the quota that was applied, and when.
        self._granted: dict[User, tuple[Object, float]] = {}

    def sync(self, api: Client, users: list[User], quota: Object) -> bool:
        """True while some are still being set up."""
        latest = resets.latest()
        users = [replace(user, reset=latest.get(user.name, "")) for user in users]
        wanted = {user.namespace: user for user in users if user.is_current}
        found = {each["metadata"]["name"]: each for each in api.items("/api/v1/namespaces")}
        for name, each in found.items():
            uid = each["metadata"].get("labels", {}).get(UID)
            is_owned = name in wanted and str(wanted[name].uid) == uid
            if uid and not is_owned and is_active(each) and not annotation(each, SUSPENDED):
                with for_one(each):
                    suspend(api, each)
        if not wanted and not ACCESS.exists():
            return False
        require_shared()
        ACCESS.mkdir(mode=0o711, exist_ok=True)
        for file in ACCESS.iterdir():
            if all(file.name != user.name for user in wanted.values()):
                file.unlink(missing_ok=True)
        is_pending = False
        for name, user in wanted.items():
            with for_one({"metadata": {"name": name}}):
                is_pending |= not self._sync_user(api, user, found.get(name), quota)
        return is_pending

    def _sync_user(self, api: Client, user: User, found: Object | None, quota: Object) -> bool:
        if found and found["metadata"].get("labels", {}).get(UID) != str(user.uid):
            raise Failure("it is not this user's namespace; delete it")
        if found and not is_active(found):
            return False
        applied, at = self._granted.get(user, (None, 0.0))
        is_fresh = applied == quota and time.monotonic() - at < REPAIR_S
        if found and is_fresh and not annotation(found, SUSPENDED):
            return True
        self._granted.pop(user, None)
        if is_granted := grant(api, user, quota):
            self._granted[user] = (quota, time.monotonic())
        return is_granted


def is_active(namespace: Object) -> bool:
    return "deletionTimestamp" not in namespace["metadata"]
