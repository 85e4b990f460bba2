"""A notebook in a pod, which has its node's programs."""

import asyncio
import math
import sys
from contextlib import suppress
from typing import Any

import aiohttp
from kubernetes_asyncio.client import ApiException, rest
from kubespawner import KubeSpawner
from node import ErrorPage
from placement import Notebook, request_of
from pool import POOL, Start

# policy.yaml.in allows these and no others. The user can read no more of them than in a job.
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

REASONS = {
    "booking": "SLURM is handing over a free core",
    "waking": "a sleeping node is waking up for it",
    "queued": "jobs have the other cores; it gets the next free one, ahead of all waiting jobs",
    "full": "no node has enough free CPUs and memory; it starts when others have ended",
    "reserved": "the free nodes are reserved, now or before its time would be up",
}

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
    options: dict[str, Any], account: dict[str, Any], tmp_gib: float, is_live: bool
) -> dict[str, object]:
    home = account["home"]
    # The home itself keeps the pod waiting while /shared is not mounted on its node.
    paths = [*SYSTEM, *OPTIONAL, *["/shared"] * home.startswith("/shared/"), home]
    gpus = {"nvidia.com/gpu": str(int(options["gpus"]))} if options["gpus"] else {}
    memory = request_of(options).memory_mb << 20
    # MB for each GiB. Full, they still leave room for the server. A live PC has no disk for /tmp.
    in_memory = {"/dev/shm": 512} | ({"/tmp": 256} if is_live else {})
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
        "cpu_guarantee": request_of(options).millicpus / 1000,
        "cpu_limit": options["cpus"],
        "mem_guarantee": memory,
        "mem_limit": memory,
        "extra_resource_limits": gpus | {"ephemeral-storage": f"{int(tmp_gib * 1024)}Mi"},
        "extra_resource_guarantees": {"ephemeral-storage": "1Mi"},
        "extra_pod_config": {"enableServiceLinks": False},
        "extra_labels": {"cluster-os/delete-when-down": "true"},
        "automount_service_account_token": False,
        "events_enabled": False,
        # After its default of 3 s, which a class's start exceeds, KubeSpawner deletes the new pod.
        "k8s_api_request_timeout": 30,
        "k8s_api_request_retry_timeout": 120,
        "volumes": [
            {
                "name": f"v{at}",
                "hostPath": {"path": path, "type": "Directory" + "OrCreate" * (path in OPTIONAL)},
            }
            for at, path in enumerate(paths)
        ]
        + [
            {
                "name": f"m{at}",
                "emptyDir": {"medium": "Memory", "sizeLimit": f"{int(options['memory'] * mb)}M"},
            }
            for at, mb in enumerate(in_memory.values())
        ],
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
        + [{"name": f"m{at}", "mountPath": path} for at, path in enumerate(in_memory)],
    }


class PodSpawner(KubeSpawner):
    options: dict[str, Any]
    waiter: Start | None = None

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
        """The policy of policy.yaml.in may learn of a new user after the hub. False: try again."""
        try:
            return await super()._make_create_pod_request(*args)
        except ApiException as error:
            if "a notebook runs as a user of the cluster" not in str(error.body):
                raise
        return False

    async def start(self) -> Any:
        self.waiter = Start(self.pod_name, Notebook(self.user.name, self.options))
        async with POOL.placing(self.waiter) as place:
            if not place.node:
                raise ErrorPage("No node of Kubernetes is large enough for that.")
            placed = {"nodeName": place.node, "activeDeadlineSeconds": place.seconds}
            self.extra_pod_config: dict[str, object] = self.extra_pod_config | placed
            return await super().start()

    def stage(self) -> tuple[str, str]:
        outcome = self.waiter.outcome if self.waiter else None
        if outcome and outcome.stage == "placed":
            return "starting", f"JupyterLab is starting on {outcome.node}"
        if self.waiter not in POOL.waiting:
            return "submitting", "Creating the pod"
        if outcome is None:
            return "waiting", "Asking Kubernetes for a node"
        place, reason = POOL.waiting.index(self.waiter) + 1, REASONS[outcome.stage]
        return "waiting", f"Your notebook is number {place} in the queue: {reason}"
