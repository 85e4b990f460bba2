"""A notebook in a pod, which has its node's programs."""

import asyncio
import math
import re
import sys
from contextlib import suppress
from typing import Any

import aiohttp
from kubernetes_asyncio.client import ApiException, rest
from kubespawner import KubeSpawner
from kubespawner.clients import load_config, shared_client
from reasons import of_pod

# hub.yaml.in allows these and no others. The user can read no more of them than in a job.
SYSTEM = ["/usr", "/etc", "/opt/cluster-os", "/run/cluster-os-environments"]
# Of roles that may be off: SLURM's credentials, srun, restoring, handing in, sharing, and pip's cache.
OPTIONAL = [
    "/run/munge",
    "/run/cluster-os-srun",
    "/run/cluster-os-backup",
    "/run/cluster-os-hand-in",
    "/run/cluster-os-logins",
    "/var/cache/cluster-os-users",
]

CONNECT_S, ATTEMPTS = 3, 12


class RetryingClient(rest.RESTClientObject):
    """The API's Service leads to a dead server for up to 30 s. Each connection draws a server again."""

    async def request(self, *args: Any, _request_timeout: float | None = None, **more: Any) -> Any:
        more["_request_timeout"] = aiohttp.ClientTimeout(_request_timeout, sock_connect=CONNECT_S)
        async with asyncio.timeout(_request_timeout):
            for _ in range(ATTEMPTS - 1):
                with suppress(aiohttp.ClientConnectorError, aiohttp.ConnectionTimeoutError):
                    return await super().request(*args, **more)
            return await super().request(*args, **more)


# KubeSpawner makes its own clients.
rest.RESTClientObject = RetryingClient


def pod_environment(options: dict[str, Any]) -> dict[str, str]:
    """Numerical libraries ignore a CPU quota. SLURM's task prolog takes the count from a job."""
    threads = str(math.ceil(options["cpus"]))
    return {
        "CLUSTER_OS_POD": "1",
        "OMP_NUM_THREADS": threads,
        "CLUSTER_OS_POD_THREADS": threads,
    }


def pod_config(
    options: dict[str, Any], account: dict[str, Any], tmp_gib: float
) -> dict[str, object]:
    home = account["home"]
    # The home itself keeps the pod waiting while /shared is not mounted on its node.
    paths = [*SYSTEM, *OPTIONAL, *["/shared"] * home.startswith("/shared/"), home]
    gpus = {"nvidia.com/gpu": str(int(options["gpus"]))} if options["gpus"] else {}
    memory = f"{int(options['memory'] * 1024)}M"
    # As on a machine. Full, it still leaves room for the server.
    shared_memory = {
        "medium": "Memory",
        "sizeLimit": f"{int(options['memory'] * 512)}M",
    }
    return {
        "image": "localhost/base:1",
        "image_pull_policy": "Never",
        "args": [sys.prefix, "jupyterhub-singleuser"],
        "ip": "0.0.0.0",
        "port": 8888,
        "uid": account["uid"],
        "gid": account["gid"],
        "supplemental_gids": account["groups"],
        "working_dir": home,
        "cpu_guarantee": options["cpus"],
        "cpu_limit": options["cpus"],
        "mem_guarantee": memory,
        "mem_limit": memory,
        "extra_resource_limits": gpus | {"ephemeral-storage": f"{int(tmp_gib * 1024)}Mi"},
        "extra_resource_guarantees": {"ephemeral-storage": "1Mi"},
        "extra_pod_config": {
            "activeDeadlineSeconds": int(options["hours"] * 3600),
            "enableServiceLinks": False,
        },
        "extra_labels": {"cluster-os/delete-when-down": "true"},
        "automount_service_account_token": False,
        "events_enabled": False,
        "k8s_api_request_retry_timeout": 120,
        "volumes": [
            {
                "name": f"v{at}",
                "hostPath": {"path": path, "type": "Directory" + "OrCreate" * (path in OPTIONAL)},
            }
            for at, path in enumerate(paths)
        ]
        + [{"name": "shm", "emptyDir": shared_memory}],
        "volume_mounts": [
            {
                "name": f"v{at}",
                "mountPath": path,
                "readOnly": path in SYSTEM,
                # Environments are mounted while the notebook runs.
                "mountPropagation": "HostToContainer" if path == "/opt/cluster-os" else "None",
            }
            for at, path in enumerate(paths)
        ]
        + [{"name": "shm", "mountPath": "/dev/shm"}],
    }


class PodSpawner(KubeSpawner):
    async def _start_watching_pods(self, replace: bool = False) -> Any:
        """KubeSpawner stops watching for good if its first list fails, or the API is down for 50 s."""
        if (reflector := self.pod_reflector) and reflector.first_load_future.done():
            if reflector.watch_task is None:
                replace = True
            elif reflector.watch_task.done():
                # Not replaced, so that running notebooks stay known while the API is still down.
                reflector.watch_task = asyncio.create_task(reflector._watch_and_update())
        return await super()._start_watching_pods(replace)

    async def _make_create_pod_request(self, *args: Any) -> Any:
        """The policy in hub.yaml.in may learn of a new user after the hub. False: try again."""
        try:
            return await super()._make_create_pod_request(*args)
        except ApiException as error:
            if "a notebook runs as a user of the cluster" not in str(error.body):
                raise
        return False

    def stage(self) -> tuple[str, str]:
        pods = self.pod_reflector.pods if self.pod_reflector else {}
        if (pod := pods.get(f"{self.namespace}/{self.pod_name}")) is None:
            return "submitting", "Creating the pod"
        if node := pod["spec"].get("nodeName"):
            return "starting", f"JupyterLab is starting on {node}"
        created = pod["metadata"]["creationTimestamp"]
        place = sum(
            not each["spec"].get("nodeName")
            and (each["metadata"]["creationTimestamp"], each["metadata"]["name"])
            <= (created, self.pod_name)
            for each in pods.values()
        )
        why = "".join(each.get("message", "") for each in pod["status"].get("conditions", []))
        reason = of_pod(why) or "Kubernetes is looking for a node"
        return "waiting", f"Your notebook is number {place} in the queue: {reason}"


def amount(quantity: str) -> float:
    """Of a Kubernetes quantity, such as 500m or 2Gi."""
    number, unit = re.findall(r"([\d.]+)(\D*)", quantity)[0]
    power = -1 if unit == "m" else " KMGTP".index(unit[:1].upper() or " ")
    return float(float(number) * (1024 if unit.endswith("i") else 1000) ** power)


def resources(listed: dict[str, str] | None) -> dict[str, float]:
    """A notebook's GiB of memory is 1024 MB."""
    keys = {"cpus": ("cpu", 1), "memory": ("memory", 1024e6), "gpus": ("nvidia.com/gpu", 1)}
    return {name: amount((listed or {}).get(key, "0")) / per for name, (key, per) in keys.items()}


async def pod_nodes() -> list[dict[str, Any]]:
    """As the gate's report `slurm`. The hub sees only the pods of its own namespace."""
    load_config()
    api = shared_client("CoreV1Api")
    try:
        nodes = (await api.list_node(_request_timeout=10)).items
        pods = (await api.list_namespaced_pod("jupyter", _request_timeout=10)).items
    except (ApiException, aiohttp.ClientError, OSError) as error:
        raise RuntimeError("Kubernetes does not answer") from error
    found = []
    for node in nodes:
        total = resources(node.status.allocatable)
        used = [
            resources(pod.spec.containers[0].resources.requests)
            for pod in pods
            if pod.spec.node_name == node.metadata.name
            and pod.status.phase in ("Pending", "Running")
        ]
        free = {key: value - sum(each[key] for each in used) for key, value in total.items()}
        found.append({"total": total, "free": free, "is_open": not node.spec.taints})
    return found
