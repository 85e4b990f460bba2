"""Freezes this node's jobs while no controller confirms them, as it may restart them elsewhere.

SLURM gives a node up after 40 s of silence at the earliest, and starts its jobs again two minutes
later. When the node returns, SLURM kills those jobs here, which stay frozen until then.
"""

import json
import os
import signal
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from cluster_os.system import Failure, log, read_json, run, write_file

from . import job_processes, slurm

POLL_S, ANSWER_S, FREEZE_AFTER_S = 10, 8, 30
# By job id, when it was frozen and the pids. It outlasts a restart of this program.
FROZEN = Path("/run/cluster-os-slurm.frozen")
FIELDS = "JobID:20,StartTime:12,BatchFlag:2,Requeue:2"


class Listed(NamedTuple):
    start: int
    may_restart: bool


def parse(listing: str) -> dict[str, Listed]:
    rows = [words for line in listing.splitlines() if len(words := line.split()) == 4]
    return {job: Listed(int(start), "0" not in flags) for job, start, *flags in rows}


def since_boot() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def send(pids: list[int], number: signal.Signals) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


class Fence(threading.Thread):
    """A thread, because the controller's checks wait for mounts, which hang on a node that is cut off."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.node = ""
        # All members are up, and none runs a controller.
        self.is_alone = False
        self.frozen: dict[str, tuple[float, list[int]]] = read_json(FROZEN) or {}
        self._listed: dict[str, Listed] = {}
        self._confirmed_at = since_boot()

    def run(self) -> None:
        while True:
            with suppress(OSError):
                self.step()
            time.sleep(POLL_S)

    def step(self) -> None:
        here, asked_at = slurm.jobs_here(), since_boot()
        before = json.dumps(self.frozen)
        self.frozen = {job: each for job, each in self.frozen.items() if job in here}
        try:
            if here and not self.is_alone:
                self._listed = self.ask()
                self.thaw()
            self._confirmed_at = asked_at
        except Failure:
            if since_boot() - self._confirmed_at >= FREEZE_AFTER_S:
                self.freeze({j for j in here if self._listed.get(j, Listed(0, True)).may_restart})
        if json.dumps(self.frozen) != before:
            write_file(FROZEN, json.dumps(self.frozen))

    def ask(self) -> dict[str, Listed]:
        squeue = ("squeue", "-ah", "-w", self.node, "-t", "RUNNING,SUSPENDED,STOPPED", "-O", FIELDS)
        return parse(run(*squeue, timeout=ANSWER_S, env=os.environ | {"SLURM_TIME_FORMAT": "%s"}))

    def freeze(self, jobs: set[str]) -> None:
        # A process may fork before its signal arrives. One that is stopped already is not ours to thaw.
        seen: set[int] = set()
        while found := {p: j for p, j in job_processes.running_in(jobs).items() if p not in seen}:
            seen |= found.keys()
            send(list(found), signal.SIGSTOP)
            for pid, job in found.items():
                if job not in self.frozen:
                    log(f"no controller answers: freezing the job {job}")
                self.frozen.setdefault(job, (time.time(), []))[1].append(pid)

    def thaw(self) -> None:
        for job, (at, pids) in list(self.frozen.items()):
            if job in self._listed and self._listed[job].start <= at:
                log(f"the controller confirms the job {job}: resuming it")
                send([pid for pid in pids if job_processes.job_of(pid) == job], signal.SIGCONT)
                del self.frozen[job]
