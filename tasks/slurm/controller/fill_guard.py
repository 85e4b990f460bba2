"""Stops a job that is filling /shared or this node's scratch space: docs/operate/limits.md.

Each node watches only its own jobs, and only while a file system is nearly full.
"""

import json
import os
import pwd
import signal
import threading
import time
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path

from cluster_os.progress import size_text
from cluster_os.system import Failure, log, read_json, write_file

from . import slurm
from .job_processes import job_of, only_job_of, owners
from .writes import MAX_FILES, Write, Writes

# The last job that was stopped here.
STOPPED = Path("/var/lib/slurm/stopped-v1.json")
SHOWN_S = 7 * 86400
# A server of /shared says there how much of its disk has to stay free.
RESERVES = "cluster-os-*/reserve-v1.json"
POLL_S = 1
# The kernel merges the writes of this time.
BATCH_S = 0.02
GIB = 2**30
# A job is stopped once it has taken three quarters of the room that it found.
TAKEN_TO_LEFT = 3
# A job that writes less is never stopped.
MIN_TAKEN_BYTES = 32 * 2**20


@dataclass(frozen=True)
class Space:
    size: int
    # Above the reserve; negative within it.
    room: int

    @property
    def margin(self) -> int:
        """It should last for some seconds of writing to a fast disk."""
        return min(max(self.size // 20, 4 * GIB), self.size // 2)

    @property
    def is_low(self) -> bool:
        return self.room < self.margin

    @property
    def poll_s(self) -> float:
        """A small disk fills sooner."""
        return min(max(self.margin / (4 * GIB), 0.05), 1) * POLL_S


def space_of(path: Path) -> Space:
    disk, device = os.statvfs(path), path.stat().st_dev
    size, room = disk.f_blocks * disk.f_frsize, disk.f_bavail * disk.f_frsize
    # /shared reports its room without its reserve, and a scratch disk needs none.
    if not os.path.ismount(path):
        room -= min(size // 20, 2 * GIB)
    for reserve in filter(None, map(read_json, Path("/run").glob(RESERVES))):
        if reserve["device"] == device:
            room = min(room, disk.f_bfree * disk.f_frsize - reserve["bytes"])
    return Space(size, room)


@dataclass
class Writer:
    """A job, from its first write while space is low."""

    room_before: int
    grown: int = 0

    def taken(self, room: int) -> int:
        """Files that it has deleted again do not count, and neither do the files of others."""
        return min(self.grown, self.room_before - room)

    def is_filling(self, room: int) -> bool:
        return self.taken(room) >= max(TAKEN_TO_LEFT * room, MIN_TAKEN_BYTES)


class Authors:
    """Finds the job of a write. In a loop of short commands, its process has ended by then."""

    def __init__(self) -> None:
        self._by_file: dict[int, str] = {}
        self._by_owner: dict[int, tuple[float, str]] = {}

    def job_of(self, write: Write) -> str:
        job = job_of(write.pid)
        if job or Path(f"/proc/{write.pid}").exists():
            if len(self._by_file) >= MAX_FILES:
                self._by_file.clear()
            self._by_file[write.inode] = job
            return job
        if write.inode in self._by_file:
            return self._by_file[write.inode]
        now, known = time.monotonic(), self._by_owner.get(write.owner)
        if known is None or now - known[0] > POLL_S:
            known = self._by_owner[write.owner] = now, only_job_of(write.owner)
        return known[1]


def send(job: str, number: int) -> None:
    """To the job's processes on this node, the newest first, but not to slurmstepd."""
    for pid, uid in reversed(owners().items()):
        with suppress(OSError):
            if uid != 0 and job_of(pid) == job:
                os.kill(pid, number)


def stop(job: str, why: str) -> None:
    """Without the controller, it still ends the job's processes here."""
    send(job, signal.SIGSTOP)
    name, user = job, "a user"
    try:
        # The last task of an array has the id of the whole array.
        rows = map(str.split, slurm.ask("squeue", "-arh", "-j", job, "-o", "%A %i %U").splitlines())
        name, uid = next((row[1:] for row in rows if row[0] == job), [job, "-1"])
        with suppress(KeyError):
            user = pwd.getpwuid(int(uid)).pw_name
        with suppress(Failure):
            slurm.ask("scontrol", "update", f"JobId={name}", f"AdminComment=stopped: {why}")
            slurm.ask("scontrol", "notify", job, f"Cluster-OS stops this job: {why}")
            # The message reaches the job's output only while the job runs.
            time.sleep(1)
        slurm.ask("scancel", name)
    except Failure as failure:
        log(f"cannot cancel the job {job}: {failure}")
    finally:
        send(job, signal.SIGKILL)
    text = f"stopped the job {name} of {user}: {why}"
    log(text)
    write_file(STOPPED, json.dumps({"version": 1, "at": int(time.time()), "text": text}), 0o644)


def last_stop() -> str:
    """For `status`."""
    last = read_json(STOPPED)
    if not last or time.time() - last["at"] > SHOWN_S:
        return ""
    return f"{time.strftime('%Y-%m-%d %H:%M', time.localtime(last['at']))} {last['text']}"


class FillGuard:
    """One thread for each file system, as one that hangs must not hold up the others."""

    def __init__(self) -> None:
        self._names: dict[Path, str] = {}
        self._threads: dict[Path, threading.Thread] = {}

    def follow(self, names: dict[Path, str]) -> None:
        """`names`: the folders to watch, with what messages call them."""
        self._names = names
        for path in names:
            if path not in self._threads or not self._threads[path].is_alive():
                self._threads[path] = threading.Thread(target=self._run, args=[path], daemon=True)
                self._threads[path].start()

    def _is_due(self, path: Path) -> bool:
        return path in self._names and slurm.has_jobs() and space_of(path).is_low

    def _run(self, path: Path) -> None:
        failure = ""
        while path in self._names:
            poll_s: float = POLL_S
            try:
                if slurm.has_jobs():
                    space = space_of(path)
                    poll_s = space.poll_s
                    if space.is_low:
                        self._watch(path, self._names.get(path, ""))
            except OSError as error:
                if str(error) != failure:
                    log(f"cannot watch the jobs that write to {path}: {error}")
                failure = str(error)
            time.sleep(poll_s)

    def _watch(self, path: Path, name: str) -> None:
        writers: dict[str, Writer] = {}
        authors = Authors()
        with closing(Writes(path)) as writes:
            while self._is_due(path):
                events, room = writes.read(POLL_S), space_of(path).room
                jobs = [authors.job_of(write) for write in events]
                for job, write in zip(jobs, events, strict=True):
                    writers.setdefault(job, Writer(room)).grown += write.grown
                for job in set(filter(None, jobs)):
                    if writers[job].is_filling(room):
                        why = f"it was filling {name}, which has {size_text(max(room, 0))} left"
                        del writers[job]
                        stop(job, why)
                time.sleep(BATCH_S)
