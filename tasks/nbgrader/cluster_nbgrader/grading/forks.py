"""Moves a fork of a process into a sandbox, so that it starts with that process's imports.

As a script, it runs on a kernel's own Python, which may be as old as 3.9. It imports ipykernel, and
forks a kernel for each sandbox that arrives on its standard input. Forks inherit all memory, so a
process that makes them never reads a student's code, files or outputs.
"""

import ctypes
import gc
import importlib
import os
import resource
import runpy
import socket
import sys
import traceback
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path

LIBC = ctypes.CDLL(None, use_errno=True)
# CLONE_NEWNS, and CLONE_NEWCGROUP, UTS, IPC, USER, PID and NET.
NAMESPACES = 0x7E020000
CAPABILITY_VERSION = 0x20080522
# The number of keyctl(2), for which the C library has no function.
KEYCTL, JOIN_SESSION_KEYRING = {"x86_64": 250, "aarch64": 219}[os.uname().machine], 1
MAX_THREADS = 512
WORK = "/tmp/work"
# A kernel imports them while it starts.
MODULES = [
    "ipykernel.kernelapp",
    "ipykernel.debugger",
    "IPython.core.debugger",
    "sqlite3",
    "psutil",
]


def fork(work: Callable[[], object]) -> int:
    if pid := os.fork():
        return pid
    try:
        work()
    except Exception:
        traceback.print_exc()
    finally:
        os._exit(0)


def checked(result: int) -> int:
    if result < 0:
        raise OSError(f"cannot enter the sandbox: {os.strerror(ctypes.get_errno())}")
    return result


def fork_into(sandbox: int, streams: Sequence[int], work: Callable[[], object]) -> int:
    """`sandbox` is a pidfd of its first process. `streams` become the fork's only open files.

    Only a child gets a new namespace of process ids. The result is the id of its parent, which
    stays invisible to the sandbox and ends with the child.
    """

    def enter() -> None:
        # When the job's memory is full, the sandbox's processes are killed first.
        Path("/proc/self/oom_score_adj").write_text("1000")
        for number, each in enumerate(streams):
            os.dup2(each, number)
        last = max(map(int, os.listdir("/proc/self/fd")))
        checked(LIBC.setns(sandbox, NAMESPACES))
        os.closerange(len(streams), last + 1)
        # Entering gives all capabilities there, and no exec drops them. no_new_privs is inherited.
        checked(LIBC.capset((ctypes.c_uint32 * 2)(CAPABILITY_VERSION), (ctypes.c_uint32 * 6)()))
        # No namespace separates it. Linux may have been built without keyrings.
        LIBC.syscall(KEYCTL, JOIN_SESSION_KEYRING, None)
        resource.setrlimit(resource.RLIMIT_NPROC, (MAX_THREADS, MAX_THREADS))
        os.waitpid(fork(run), 0)

    def run() -> None:
        os.setsid()
        work()

    # Or else each fork's collector would copy all pages.
    gc.freeze()
    return fork(enter)


def run_kernel() -> None:
    """Standard input leads to runner.py, which names the connection file and gets the kernel's id."""
    connection_file = os.read(0, 4096).decode()
    os.chdir(WORK)
    os.write(0, str(os.getpid()).encode())
    with open(os.devnull) as nothing:
        os.dup2(nothing.fileno(), 0)
    # With a parent, it prints no help on how to connect. It does not watch process 1.
    options = ["--IPKernelApp.parent_handle=1", "--HistoryManager.hist_file=:memory:"]
    sys.argv[1:] = ["-f", connection_file, *options]
    runpy.run_module("ipykernel_launcher", run_name="__main__", alter_sys=True)


def serve_kernels() -> None:
    with suppress(ValueError):
        sys.path.remove(str(Path(__file__).resolve().parent))
    # Old versions lack some, and a kernel reports a broken one itself.
    for name in MODULES:
        with suppress(ImportError):
            importlib.import_module(name)
    worker, receive = socket.socket(fileno=0), socket.recv_fds
    worker.send(b".")
    while files := receive(worker, 1, 3)[1]:
        sandbox, runner, log = files
        pid = fork_into(sandbox, [runner, log, log], run_kernel)
        for each in files:
            os.close(each)
        os.waitpid(pid, 0)


if __name__ == "__main__":
    serve_kernels()
