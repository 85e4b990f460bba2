"""Runs srun or salloc on this node for a notebook in a pod: decision 0054. notebook/srun asks.

The program has the caller's account and cgroup, so it stays within the pod's limits. The caller then
sends signals' numbers, one on each line, and gets the exit code.
"""

import fcntl
import json
import os
import pwd
import signal
import socket
import struct
import subprocess
import termios
import threading
from contextlib import suppress
from pathlib import Path
from typing import IO, Any

from cluster_os.system import Refusal

from .gate_users import Account, account_of, groups_of

PROGRAMS = {"srun": "/usr/bin/srun", "salloc": "/usr/local/bin/salloc"}
MAX_REQUEST_BYTES = 2**22
CGROUPS = Path("/sys/fs/cgroup")


def join_cgroups_of(pid: int) -> None:
    for line in Path(f"/proc/{pid}/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        hierarchy = CGROUPS / controllers.removeprefix("name=")
        # Beside cgroup v1, the unified hierarchy has no limits.
        if (hierarchy / "cgroup.procs").exists():
            (hierarchy / path.lstrip("/") / "cgroup.procs").write_text("0")


def become(account: Account) -> None:
    Path("/proc/self/oom_score_adj").write_text("500")
    os.setgroups(groups_of(account))
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)


def take_terminal() -> None:
    with suppress(OSError):
        fcntl.ioctl(0, termios.TIOCSCTTY, 0)


def start(request: dict[str, Any], files: list[int]) -> subprocess.Popen[bytes]:
    name, *words = request["argv"]
    if name not in PROGRAMS or not os.path.exists(PROGRAMS[name]):
        raise Refusal("this node does not have SLURM")
    if not os.path.isdir(request["folder"]):
        raise Refusal(f"only this notebook has {request['folder']}; change to your home first")
    return subprocess.Popen(
        [PROGRAMS[name], *words],
        stdin=files[0],
        stdout=files[1],
        stderr=files[2],
        env=request["env"],
        cwd=request["folder"],
        umask=request["umask"],
        start_new_session=True,
        preexec_fn=take_terminal,
    )


def pass_signals(reader: IO[bytes], program: subprocess.Popen[bytes]) -> None:
    with suppress(OSError, ValueError):
        for line in reader:
            os.killpg(program.pid, int(line))
    with suppress(OSError):
        os.killpg(program.pid, signal.SIGHUP)


def run_for(caller: socket.socket) -> int:
    pid, uid, _ = struct.unpack("iII", caller.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    account = account_of(pwd.getpwuid(uid).pw_name)
    join_cgroups_of(pid)
    # Before anything of the request is read.
    become(account)
    version, files, *_ = socket.recv_fds(caller, 1, 3)
    if version != b"1" or len(files) != 3:
        raise Refusal("the request is not understood")
    reader = os.fdopen(os.dup(caller.fileno()), "rb", buffering=0)
    program = start(json.loads(reader.readline(MAX_REQUEST_BYTES)), files)
    threading.Thread(target=pass_signals, args=(reader, program), daemon=True).start()
    code = program.wait()
    return code if code >= 0 else 128 - code


def main() -> None:
    caller = socket.socket(fileno=0)
    answer: dict[str, object]
    try:
        answer = {"code": run_for(caller)}
    except (Refusal, OSError, KeyError, ValueError) as error:
        answer = {"error": str(error)}
    with suppress(OSError):
        caller.sendall(json.dumps(answer).encode() + b"\n")


if __name__ == "__main__":
    main()
