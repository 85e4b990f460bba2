"""A notebook in a SLURM job."""

import math
import shlex
import sys
from typing import Any

from batchspawner import SlurmSpawner
from jupyterhub.apihandlers import APIHandler, default_handlers
from node import ErrorPage, gate
from reasons import of_job
from tornado import web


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
        # They have the token, so they are not in the script, which the job's record keeps.
        request = {"script": input, "variables": self.get_env()} if ask == "submit" else {}
        try:
            answer = str(await gate(ask=ask, user=self.user.name, job="".join(job), **request))
        except RuntimeError as error:
            if ask == "submit":
                raise ErrorPage(f"SLURM has refused the job: {error}") from error
            raise
        # Each query starts two processes, and a whole class may be waiting.
        is_waiting = answer.startswith("PENDING") and not answer.endswith(" None")
        self.startup_poll_interval = 5 if is_waiting else 1
        return answer

    def stage(self) -> tuple[str, str]:
        if not self.job_id:
            return "submitting", "Submitting the SLURM job"
        if self.state_isrunning():
            return "starting", f"Job {self.job_id} is running; JupyterLab is starting"
        match self.job_status.split(" ", 2):
            case ["PENDING", place, reason]:
                return (
                    "waiting",
                    f"Job {self.job_id} is number {place} in the queue: {of_job(reason)}",
                )
        return "waiting", f"Job {self.job_id} is queued"

    async def _get_batch_script(self, **_: object) -> str:
        options = self.options
        asked = [
            f"--cpus-per-task={math.ceil(options['cpus'])}",
            f"--mem={int(options['memory'] * 1024)}",
            f"--time={int(options['hours'] * 60)}",
            *([f"--gres=gpu:{int(options['gpus'])}"] if options["gpus"] else []),
        ]
        server = [sys.prefix, "jupyterhub-singleuser", *self.get_args()]
        lines = [
            "#!/bin/bash",
            "#SBATCH --job-name=jupyter --constraint=jupyter --no-requeue --output=.jupyter-job.log",
            f"#SBATCH {' '.join(asked)}",
            "mesh=$(ip -4 -brief address show cos0 | awk -F '[ /]+' '{ print $3 }')",
            'export JUPYTERHUB_SERVICE_URL="http://$mesh:0$JUPYTERHUB_SERVICE_PREFIX"',
            "export CLUSTER_OS_JOB_PORT=1",
            f"exec {shlex.join([*self.cmd, *server])}",
        ]
        return "\n".join(lines) + "\n"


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
