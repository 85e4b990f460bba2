"""The hooks `backup`, `maintenance` and `sleep`: docs/extend/hooks.md."""

import json
import shutil
import time
from pathlib import Path

from cluster_os.system import NOT_HERE, Failure, log, read_json, read_text, run, write_file
from cluster_os.view import Values, read_view

from . import operations
from .api import Api
from .common import ROLE, STATE
from .member import Member, distribution_of
from .plan import stored_plan
from .upstream import restore_command

ABOUT, SNAPSHOT = "kubernetes-v1.json", "etcd.db"
EVICTION_S = 300


def backup(verb: str, folder: Path) -> int:
    if verb not in ("save", "load", "verify"):
        return 0
    member, plan = Member.load(), stored_plan()
    if plan is None or not member.is_server:
        return NOT_HERE
    if verb == "verify":
        # k3s has no program that loads a snapshot into another folder.
        if member.distribution != "k3s":
            run(*restore_command(), folder / SNAPSHOT, f"--data-dir={folder}/etcd", timeout=600)
        return 0
    view = read_view(ROLE)
    # A server that is cut off has outdated objects.
    if view.me not in plan.serving(view):
        return NOT_HERE
    if verb == "load":
        saved = read_json(folder / ABOUT)
        if saved["distribution"] != member.distribution:
            raise Failure(f"the backup is of {saved['distribution']}, not of {member.distribution}")
        known = distribution_of(member.distribution).keys
        keys = {name: text for name, text in saved["keys"].items() if name in known}
        operations.restore(folder / SNAPSHOT, keys, member, plan, view)
        return 0
    distribution = distribution_of(member.distribution)
    shutil.copyfile(distribution.snapshot(), folder / SNAPSHOT)
    keys = {name: read_text(STATE / name) for name in distribution.keys}
    write_file(folder / ABOUT, json.dumps({"distribution": member.distribution, "keys": keys}))
    return 0


def maintenance(step: str, scope: str) -> None:
    """The acting server taints a node in maintenance. In a shutdown, pods have nowhere to go."""
    if step in ("spare", "idle"):
        return refuse_if_used(step, scope)
    plan = stored_plan()
    if scope != "node" or step not in ("check", "finish") or not plan or not Member.load().cluster:
        return
    view = read_view(ROLE)
    serving = plan.serving(view)
    staying = [n for n in serving if n.id not in (view.me.id, *view.maintenance)]
    if step == "check" and view.me.id in plan.servers and 2 * len(staying) <= len(plan.servers):
        raise Failure("Kubernetes would lose the majority of its servers")
    if step == "finish" and serving:
        await_eviction(Api(serving[0].ipv4), view.me.name)


def pods(is_here: bool) -> list[Values]:
    """The metadata of those that have not ended, on this node or on all."""
    if not (plan := stored_plan()) or not Member.load().cluster:
        return []
    view = read_view(ROLE)
    if not (serving := plan.serving(view)):
        raise Failure("no server says which pods are here")
    where = f"spec.nodeName={view.me.name}" if is_here else "spec.nodeName!="
    query = f"/api/v1/pods?fieldSelector={where},status.phase!=Succeeded,status.phase!=Failed"
    return [each["metadata"] for each in Api(serving[0].ipv4).call("GET", query)["items"]]


def owners_of(pod: Values) -> set[str]:
    return {owner["kind"] for owner in pod.get("ownerReferences", [])}


def refuse_if_used(step: str, scope: str) -> None:
    """An eviction ends the work of a pod without an owner, such as a notebook, and of a Job."""
    found = [pod for pod in pods(step == "spare") if owners_of(pod) <= {"Job"}]
    if step == "idle" and scope == "node":
        # A notebook anywhere is reached through the hub, at the address of any node.
        found = [pod for pod in found if pod["namespace"] == "jupyter"]
    if found:
        raise Failure(f"the pod {found[0]['name']} is running")


def sleep() -> None:
    """A DaemonSet's pods are on every node, and do not count."""
    if names := [pod["name"] for pod in pods(is_here=True) if "DaemonSet" not in owners_of(pod)]:
        raise Failure(f"it has the pods {', '.join(names[:5])}")


def await_eviction(api: Api, node: str) -> None:
    deadline, last = time.monotonic() + EVICTION_S, ""
    query = f"/api/v1/pods?fieldSelector=spec.nodeName={node},status.phase=Running"
    while names := ", ".join(
        pod["metadata"]["name"]
        for pod in api.call("GET", query)["items"]
        # A toleration without a key is for every taint.
        if all(each.get("key") for each in pod["spec"].get("tolerations", []))
    ):
        if time.monotonic() > deadline:
            raise Failure(f"these pods have not ended: {names}")
        if names != last:
            log(f"waiting for the pods {names}")
        last = names
        time.sleep(2)
