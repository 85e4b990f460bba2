"""An extension of the notebook server: it stops an idle server, and sets up the modules beside it."""

import os
import time
from contextlib import suppress
from importlib.util import find_spec
from typing import Any

import psutil
from cluster_deleting import serve_trash
from cluster_handouts import allow_any_file_name, explain_wrong_links
from cluster_job_port import serve_on_free_port
from cluster_kernels import set_defaults
from cluster_ports import restrict_proxy
from tornado.ioloop import PeriodicCallback

# Of one core. A program in a terminal may compute without any output.
BUSY_SHARE = 0.05


def cpu_seconds() -> float:
    total = 0.0
    for child in psutil.Process().children(recursive=True):
        with suppress(psutil.Error):
            total += sum(child.cpu_times()[:4])
    return total


class IdleWatch:
    def __init__(self, server: Any, limit_s: float) -> None:
        self.server, self.limit_s = server, limit_s
        self.every_s = min(60, limit_s / 4)
        self.busy_at, self.cpu_s = time.time(), 0.0

    def __call__(self) -> None:
        before, self.cpu_s = self.cpu_s, cpu_seconds()
        states = [each["execution_state"] for each in self.server.kernel_manager.list_kernels()]
        if "busy" in states or abs(self.cpu_s - before) > BUSY_SHARE * self.every_s:
            self.busy_at = time.time()
        used_at = max(self.busy_at, self.server.web_app.last_activity().timestamp())
        if time.time() - used_at > self.limit_s:
            self.server.log.warning("Stopping after %g idle minutes", self.limit_s / 60)
            self.server.stop()


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    # The packed environment of an earlier release may have neither package.
    if find_spec("jupyter_server_proxy"):
        restrict_proxy()
    if find_spec("nbgitpuller"):
        explain_wrong_links()
        allow_any_file_name()
    # Not for a Jupyter that the user starts from here.
    if os.environ.pop("CLUSTER_OS_JOB_PORT", ""):
        serve_on_free_port(server)
    if limit_s := 60 * float(os.environ.pop("CLUSTER_OS_IDLE_MINUTES", 0)):
        watch = IdleWatch(server, limit_s)
        PeriodicCallback(watch, 1000 * watch.every_s).start()
    set_defaults(server)
    serve_trash(server)
