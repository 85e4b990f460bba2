"""A role's rows of `cluster-os selftest`: docs/extend/hooks.md."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass

from .system import Failure
from .view import Values, known_fields

VERSION = 1
# A busy cluster gets this long to make room for a job.
QUEUE_S = 120
MAX_NODES = 16


class Skipped(Exception):
    """The row does not apply to this cluster."""


@dataclass(frozen=True)
class Request:
    row: str
    user: str
    user_is_default: bool
    vars: Values
    roles: list[str]
    built_in: list[str]
    nodes: dict[str, list[str]]


def main(rows: dict[str, Callable[[Request], str]]) -> None:
    """Runs the requested row's function, which returns what it saw, or raises."""
    signal.signal(signal.SIGTERM, interrupt)
    data = json.load(sys.stdin)
    try:
        if data["version"] != VERSION:
            raise Failure(f"the request has version {data['version']}, not {VERSION}")
        result, saw = "ok", rows[data["row"]](Request(**known_fields(Request, data)))
    except (Skipped, Failure) as error:
        result, saw = "skipped" if isinstance(error, Skipped) else "failed", str(error)
    print(json.dumps({"version": VERSION, "result": result, "saw": saw}))


def interrupt(*_: object) -> None:
    """Ends the row's jobs, and lets its `finally` blocks clean up."""
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    os.killpg(os.getpid(), signal.SIGTERM)
    sys.exit("interrupted")


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}{'' if count == 1 else 's'}"


def output(*argv: str, user: str = "", stdin: str = "", limit_s: int = QUEUE_S + 200) -> str:
    """Raises Failure with the last three lines of errors: srun's last one is not the cause."""
    command = ["timeout", "-vk5", "--foreground", str(limit_s)]
    command += ["runuser", "-u", user, "--", *argv] if user else argv
    end = subprocess.run(command, input=stdin, capture_output=True, errors="replace", cwd="/tmp")
    if end.returncode == 0:
        return end.stdout.strip()
    raise Failure("; ".join(end.stderr.strip().splitlines()[-3:]) or f"exit code {end.returncode}")


class Jobs:
    """Runs SLURM jobs as the request's user. Raises Skipped in a cluster without SLURM."""

    def __init__(self, request: Request, feature: str = "") -> None:
        """Counts the nodes of this architecture, and with `feature` only those that have it."""
        if "slurm" not in request.built_in:
            raise Skipped("the role slurm is off")
        if not os.path.exists("/etc/slurm/slurm.conf"):
            raise Failure("SLURM is not set up on this node; run the test on one of its nodes")
        # sinfo counts the cores that are reserved for Kubernetes as idle.
        listed = output("scontrol", "--oneliner", "show", "nodes")
        other = re.compile(rf" Arch=(?!{os.uname().machine} )")
        lines = [line for line in listed.splitlines() if feature in line and not other.search(line)]
        nodes = re.findall(r" CPUAlloc=(\d+) CPUEfctv=(\d+) .*? State=(\S+)", "\n".join(lines))
        self.idle_cpus = [
            int(usable) - int(used)
            for used, usable, state in nodes
            if not re.search("DOWN|DRAIN|FAIL|NOT_RESPONDING|UNKNOWN|FUTURE|RESERVED", state)
        ]
        if not self.idle_cpus and any("RESERVED" in state for *_, state in nodes):
            raise Skipped("the nodes are reserved; see: sinfo -T")
        if not self.idle_cpus:
            raise Failure("no node takes jobs; see: sinfo -R")
        self.user = request.user
        self.free_nodes = min(sum(cpus > 0 for cpus in self.idle_cpus), MAX_NODES)
        # A job across nodes gets at least two where there are two.
        self.nodes = max(self.free_nodes, min(len(self.idle_cpus), 2))

    def run(self, *words: str) -> str:
        options = ["--job-name=selftest", "--time=3", "--kill-on-bad-exit=1", "--mem-per-cpu=200"]
        return output("srun", *options, f"--immediate={QUEUE_S}", *words, user=self.user)

    def on_nodes(self, *words: str) -> str:
        return self.run(f"--nodes={self.nodes}", "--ntasks-per-node=1", *words)
