"""What the acting server does for the whole cluster: taints, removals and rights."""

from typing import Any

from cluster_os.system import log
from cluster_os.view import View

from .api import Api
from .common import KUBELET_PORT, Settings, answers
from .distribution import Distribution
from .plan import Plan

DOWN = {"key": "cluster-os/down", "effect": "NoExecute"}
MAINTENANCE = {"key": "cluster-os/maintenance", "effect": "NoExecute"}
# On a node that has lent its share to SLURM.
LENT = {"key": "cluster-os/lent", "effect": "PreferNoSchedule"}
SERVER_LABEL = "node-role.kubernetes.io/control-plane"
RELEASE = "cluster-os/delete-when-down"
RBAC = "rbac.authorization.k8s.io"
# Set on the nodes that this program has seen as members, so that it removes no others.
MEMBER = "cluster-os/node"
# A node of the best tier has no such label.
TIER = "cluster-os/tier"


def user_of(name: str) -> str:
    return f"cluster-os:node:{name}"


class Chores:
    def __init__(self, distribution: Distribution) -> None:
        self._distribution = distribution
        self._done: object = None

    def run(self, api: Api, view: View, plan: Plan, settings: Settings) -> bool:
        """True while a node is down that is not tainted yet."""
        items = api.call("GET", "/api/v1/nodes?resourceVersion=0")["items"]
        is_pending = [self._sync_node(api, item, view, plan) for item in items]
        names = [node.name for node in view.nodes.values()]
        addresses = [node.ipv4 for node in view.nodes.values()]
        wanted = (names, addresses, plan, settings["worker_access"])
        if wanted != self._done:
            self._distribution.keep_only(plan.nodes(view))
            bind(api, "proxy", "system:node-proxier", names)
            bind(api, "view", "view", names)
            bind(
                api, "admin", "cluster-admin", names if settings["worker_access"] == "admin" else []
            )
            allow_selftest(api, names)
            self._distribution.install_addons(api, view)
            self._done = wanted
        return any(is_pending)

    def _sync_node(self, api: Api, item: dict[str, Any], view: View, plan: Plan) -> bool:
        name, labels = item["metadata"]["name"], item["metadata"].get("labels", {})
        path = f"/api/v1/nodes/{name}"
        node = next((each for each in view.nodes.values() if each.name == name), None)
        known_as = item["metadata"].get("annotations", {}).get(MEMBER)
        is_former_server = (
            node is not None and SERVER_LABEL in labels and node.id not in plan.servers
        )
        # After a restore, this server's Node has another machine's id. k3s would take its
        # deletion for this server's removal from etcd.
        is_other_machine = (
            node is not None and node.id != view.me.id and known_as not in (None, node.id)
        )
        has_departed = node is None and any(each.name == name for each in view.departed)
        if is_former_server or is_other_machine or has_departed:
            log(f"removing the node {name}")
            api.call("DELETE", path)
            return False
        if node is None:
            return False
        # An agent that restarts is no reason to evict pods.
        is_down = not node.is_up and not answers(node.ipv4, KUBELET_PORT)
        taints = item["spec"].get("taints", [])
        ours = [each["key"] for each in (DOWN, MAINTENANCE, LENT)]
        wanted = [taint for taint in taints if taint["key"] not in ours]
        wanted += [DOWN] * is_down + [MAINTENANCE] * (node.id in view.maintenance)
        wanted += [LENT] * ((node.values.get("share") or {}).get("is_kept") is False)
        is_changed = {each["key"] for each in wanted} != {each["key"] for each in taints}
        is_unlabelled = node in plan.serving(view) and SERVER_LABEL not in labels
        new_labels: dict[str, str | None] = {SERVER_LABEL: "true"} if is_unlabelled else {}
        if labels.get(TIER, "0") != str(node.tier):
            new_labels[TIER] = str(node.tier) if node.tier else None
        if is_changed or known_as != node.id or new_labels:
            if is_down:
                log(f"tainting {name}, which is down")
            metadata = {
                "resourceVersion": item["metadata"]["resourceVersion"],
                "annotations": {MEMBER: node.id},
                "labels": new_labels,
            }
            patch = {"metadata": metadata, "spec": {"taints": wanted}}
            api.call("PATCH", path, patch, "merge-patch+json")
        if is_down:
            release_pods(api, name)
        return not node.is_up and not is_down


def release_pods(api: Api, node: str) -> None:
    """Else a pod of a dead node stays Terminating, and keeps its name, until the node returns."""
    found = api.call(
        "GET", f"/api/v1/pods?labelSelector={RELEASE}&fieldSelector=spec.nodeName={node}"
    )
    for pod in (each["metadata"] for each in found["items"]):
        path = f"/api/v1/namespaces/{pod['namespace']}/pods/{pod['name']}"
        api.call("DELETE", f"{path}?gracePeriodSeconds=0")


def bind(api: Api, suffix: str, role: str, names: list[str], namespace: str = "") -> None:
    """By name, so that a node's certificate is worth nothing once the node has departed."""
    name = f"cluster-os:nodes:{suffix}"
    manifest = {
        "apiVersion": f"{RBAC}/v1",
        "kind": "RoleBinding" if namespace else "ClusterRoleBinding",
        "metadata": {"name": name},
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": role},
        "subjects": [{"apiGroup": RBAC, "kind": "User", "name": user_of(each)} for each in names],
    }
    kind = f"namespaces/{namespace}/rolebindings" if namespace else "clusterrolebindings"
    api.apply(f"/apis/{RBAC}/v1/{kind}/{name}", manifest)


def allow_selftest(api: Api, names: list[str]) -> None:
    """Root on any node may run pods there, but none with privileges."""
    name = "cluster-os-selftest"
    metadata = {"name": name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}
    api.apply(
        f"/api/v1/namespaces/{name}",
        {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata},
    )
    bind(api, "selftest", "edit", names, name)
