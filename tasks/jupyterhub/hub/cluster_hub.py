"""How the hub logs users in and starts their notebooks, in a pod or in a SLURM job."""

import asyncio
import json
import math
import shlex
import sys
from pathlib import Path
from typing import Any

from batchspawner import SlurmSpawner
from jupyterhub.apihandlers import APIHandler, default_handlers
from jupyterhub.auth import Authenticator
from kubespawner import KubeSpawner
from tornado import web
from wrapspawner import WrapSpawner

SETTINGS = json.loads(Path("/secret/settings.json").read_text())
ENVS = "/opt/cluster-os/envs"
KERNELS = "/usr/local/share/jupyter/kernels"
PATH = f"{sys.prefix}/bin:/usr/local/bin:/usr/bin:/bin"
PLACES = {"kubernetes": "Kubernetes", **({"slurm": "SLURM"} if SETTINGS["has_slurm"] else {})}
# The label, the default, the least, the most, and the step.
NUMBERS: dict[str, tuple[str, float, float, float, float]] = {
    "cpus": ("CPUs", 1, 0.5, 1024, 0.5),
    "memory": ("Memory in GiB", 1, 0.5, 65536, 0.5),
    "gpus": ("GPUs", 0, 0, 64, 1),
    "hours": ("Stop after (hours)", min(4, SETTINGS["max_hours"]), 0.5, SETTINGS["max_hours"], 0.5),
}


async def gate(**request: object) -> Any:
    """Asks tasks/jupyterhub/gate.py on this node. RuntimeError: it has refused."""
    try:
        reader, writer = await asyncio.open_unix_connection("/gate/socket")
        writer.write(json.dumps(request).encode() + b"\n")
        reply = json.loads(await reader.readline())
        writer.close()
    except (OSError, ValueError) as error:
        raise RuntimeError(f"the gate does not answer: {error}") from error
    if "refused" in reply:
        raise RuntimeError(reply["refused"])
    return reply["answer"]


class ClusterAuthenticator(Authenticator):
    async def authenticate(self, handler: Any, data: dict[str, str]) -> str | None:
        name = data["username"].strip().lower()
        try:
            if await gate(ask="login", user=name, password=data["password"]):
                return name
        except RuntimeError as error:
            self.log.warning("login refused: %s", error)
        # As login(1) does, against guessing.
        await asyncio.sleep(2)
        return None

    async def refresh_user(self, user: Any, handler: Any = None) -> bool:
        """A user who was removed from the cluster is logged out."""
        try:
            await gate(ask="account", user=user.name)
        except RuntimeError as error:
            return "no such user" not in str(error)
        return True


class JobSpawner(SlurmSpawner):
    exec_prefix = ""
    batch_submit_cmd, batch_query_cmd, batch_cancel_cmd = (
        "submit",
        "query {job_id}",
        "cancel {job_id}",
    )
    # The gate answers GONE for a job that has ended. No error means that.
    state_unknown_re = "^(?!GONE$)"
    options: dict[str, Any]

    async def run_command(self, cmd: str, input: str | None = None, env: object = None) -> str:
        ask, *job = cmd.split()
        return str(await gate(ask=ask, user=self.user.name, job="".join(job), script=input))

    async def progress(self) -> Any:
        yield {"message": "Submitting the SLURM job"}
        while not self.job_id:
            await asyncio.sleep(0.5)
        yield {"progress": 20, "message": f"Job {self.job_id} is queued"}
        while not self.state_isrunning():
            await asyncio.sleep(0.5)
        yield {"progress": 50, "message": f"Job {self.job_id} is running; JupyterLab is starting"}

    async def _get_batch_script(self, **_: object) -> str:
        """The script holds the environment, which has the token: no argument list does."""
        options = self.options
        asked = [
            f"--cpus-per-task={math.ceil(options['cpus'])}",
            f"--mem={int(options['memory'] * 1024)}",
            f"--time={int(options['hours'] * 60)}",
            *([f"--gres=gpu:{int(options['gpus'])}"] if options["gpus"] else []),
        ]
        lines = [
            "#!/bin/bash",
            "#SBATCH --job-name=jupyter --constraint=jupyter --no-requeue --output=.jupyter-job.log",
            f"#SBATCH {' '.join(asked)}",
            *(f"export {name}={shlex.quote(value)}" for name, value in self.get_env().items()),
            "mesh=$(ip -4 -brief address show cos0 | awk -F '[ /]+' '{ print $3 }')",
            'export JUPYTERHUB_SERVICE_URL="http://$mesh:0$JUPYTERHUB_SERVICE_PREFIX"',
            "export JUPYTER_RUNTIME_DIR=$(mktemp -d)",
            f"exec {self.cmd_formatted_for_batch()}",
        ]
        return "\n".join(lines) + "\n"


def checked(asked: dict[str, Any]) -> dict[str, Any]:
    """Of the form, or of a request to the API."""
    options: dict[str, Any] = {"where": asked.get("where", "kubernetes")}
    if options["where"] not in list(PLACES):
        raise web.HTTPError(400, f"A notebook runs in {' or '.join(PLACES.values())}.")
    for name, (label, default, least, most, step) in NUMBERS.items():
        try:
            options[name] = float(asked.get(name, default))
        except (TypeError, ValueError):
            options[name] = math.nan
        if not least <= options[name] <= most or options[name] % step:
            raise web.HTTPError(400, f"{label}: {least} to {most}, in steps of {step}.")
    return options


def own_kernels(user: str) -> dict[str, str]:
    """The role environments keeps the kernels of a user's own environments there."""
    return {"JUPYTER_PATH": f"{ENVS}/.jupyter/{user}"}


def pod_config(options: dict[str, Any], account: dict[str, Any], user: str) -> dict[str, object]:
    home = account["home"]
    readable = {
        ENVS: ENVS,
        KERNELS: KERNELS,
        "/var/lib/cluster-os-jupyterhub/accounts": "/etc/accounts",
    }
    # The home itself keeps the pod waiting while /shared is not mounted on its node.
    writable = {path: path for path in ["/shared"] * home.startswith("/shared/") + [home]}
    paths = list(enumerate((readable | writable).items()))
    gpus = {"nvidia.com/gpu": str(int(options["gpus"]))} if options["gpus"] else {}
    memory = f"{int(options['memory'] * 1024)}M"
    return {
        "image": "localhost/base:1",
        "image_pull_policy": "Never",
        "cmd": [f"{sys.prefix}/bin/jupyterhub-singleuser"],
        "ip": "0.0.0.0",
        "port": 8888,
        "environment": {
            "PATH": PATH,
            "HOME": home,
            "SHELL": "/bin/bash",
            "JUPYTER_RUNTIME_DIR": "/tmp/jupyter",
            **own_kernels(user),
        },
        "uid": account["uid"],
        "gid": account["gid"],
        "supplemental_gids": account["groups"],
        "working_dir": home,
        "cpu_guarantee": options["cpus"],
        "cpu_limit": options["cpus"],
        "mem_guarantee": memory,
        "mem_limit": memory,
        "extra_resource_limits": gpus,
        "extra_pod_config": {
            "activeDeadlineSeconds": int(options["hours"] * 3600),
            "enableServiceLinks": False,
        },
        "extra_labels": {"cluster-os/delete-when-down": "true"},
        "automount_service_account_token": False,
        "volumes": [
            {"name": f"v{at}", "hostPath": {"path": source, "type": "Directory"}}
            for at, (source, _) in paths
        ],
        "volume_mounts": [
            {
                "name": f"v{at}",
                "mountPath": target,
                "readOnly": source in readable,
                "mountPropagation": "HostToContainer" if source == ENVS else "None",
            }
            for at, (source, target) in paths
        ],
    }


class ClusterSpawner(WrapSpawner):
    """Its state is the user's checked choice and account, from which the child is made again."""

    chosen: dict[str, Any] | None = None

    options_form = "".join(
        [
            '<label class="form-label" for="where">Run in</label>',
            '<select class="form-select mb-3" id="where" name="where">',
            *(f'<option value="{key}">{label}</option>' for key, label in PLACES.items()),
            "</select>",
            *(
                f'<label class="form-label" for="{name}">{label}</label>'
                f'<input class="form-control mb-3" type="number" id="{name}" name="{name}" '
                f'value="{default}" min="{least}" max="{most}" step="{step}" required>'
                for name, (label, default, least, most, step) in NUMBERS.items()
            ),
        ]
    )

    def options_from_form(self, form: dict[str, list[str]]) -> dict[str, Any]:
        return checked({name: values[0] for name, values in form.items()})

    def construct_child(self) -> Any:
        if self.chosen is None or self.child_spawner is not None:
            return self.child_spawner
        options, account = self.chosen["options"], self.chosen["account"]
        # The wrapper overwrites what both have, unless it is named here.
        own: dict[str, object] = {
            "user_options": {},
            "options_form": "",
            "orm_spawner": self.orm_spawner,
        }
        if options["where"] == "slurm":
            self.child_class = JobSpawner
            environment = {"PATH": PATH, "SHELL": "/bin/bash", **own_kernels(self.user.name)}
            self.child_config = own | {"environment": environment}
        else:
            self.child_class = KubeSpawner
            self.child_config = own | pod_config(options, account, self.user.name)
        child = super().construct_child()
        child.options = options
        return child

    async def start(self) -> Any:
        account = await gate(ask="account", user=self.user.name)
        self.chosen = {"options": checked(self.user_options), "account": account}
        self.child_spawner, self.port = None, 0
        return await self.construct_child().start()

    async def progress(self) -> Any:
        while self.child_spawner is None and self.pending:
            await asyncio.sleep(0.2)
        if self.child_spawner:
            async for event in self.child_spawner.progress():
                yield event

    def get_state(self) -> dict[str, Any]:
        return {**super().get_state(), "child_conf": {}, "chosen": self.chosen}

    def load_child_class(self, state: dict[str, Any]) -> None:
        self.chosen = state.get("chosen")

    def clear_state(self) -> None:
        super().clear_state()
        self.chosen = None


class PortHandler(APIHandler):
    """A job tells its port. batchspawner's own handler lets a user set anything of the spawner."""

    @web.authenticated
    def post(self) -> None:
        port = (self.get_json_body() or {}).get("port")
        for spawner in self.current_user.spawners.values():
            is_job = isinstance(spawner.child_spawner, JobSpawner) and spawner.pending
            if is_job and spawner.api_token == self.get_auth_token() and port in range(1024, 2**16):
                spawner.port = port
                self.set_status(201)
                return
        raise web.HTTPError(400)


default_handlers[:] = [each for each in default_handlers if each[0] != "/api/batchspawner"]
default_handlers.append(("/api/batchspawner", PortHandler))
