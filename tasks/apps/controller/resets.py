"""Ends a user's Kubernetes token when their password is reset."""

from cluster_os.kubernetes import Client
from cluster_os.logins import current_users

from .common import Object, annotation

RESET = "cluster-os/reset"


def latest() -> dict[str, str]:
    """The ids, by login name."""
    return {each["name"]: each["reset"]["id"] for each in current_users() or [] if each["reset"]}


def renew(api: Client, namespace: str, name: str, reset: str) -> Object:
    """Deletes a service account from before the reset. Returns the body of the one to apply."""
    root = f"/api/v1/namespaces/{namespace}"
    found = api.call("GET", f"{root}/serviceaccounts/{name}")
    before = (found and annotation(found, RESET)) or ""
    if found and reset and reset != before:
        for path in (f"{root}/secrets/{name}", f"{root}/serviceaccounts/{name}"):
            # One with a finalizer would stay.
            api.call("PATCH", path, {"metadata": {"finalizers": None}}, "merge-patch+json")
            api.call("DELETE", path)
    return {"metadata": {"annotations": {RESET: reset or before}}}
