"""worker.py FOLDER JOB RESTARTS BWRAP...: runs one task after another, each in a new sandbox.

It forks into them, so it must not read a task's files or results: see forks.py.
"""

import json
import os
import select
import shlex
import signal
import socket
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from subprocess import DEVNULL, PIPE, Popen

from ..quick_start import skip_package_imports

skip_package_imports()
from jupyter_client.kernelspec import get_kernel_spec  # noqa: E402

from . import forks, runner  # noqa: E402
from .kernels import MINIMAL, OF_ENVIRONMENT  # noqa: E402
from .tasks import CLAIMS, PLAN, SHIFT_S, Task, claimed_by, copy_request, finish  # noqa: E402

# In the worker's own /tmp, which no task sees.
REQUEST, LOG, RESULT = (Path("/tmp", each) for each in ("request", "log", "result"))
LAUNCHER = "-m ipykernel_launcher"
# As long as nbclient waits for a kernel.
START_S = 60
# System calls that conda-forge's Python lacks.
PIDFD_SEND_SIGNAL, PIDFD_OPEN = 424, 434


def pidfd_of(pid: int) -> int:
    return forks.checked(forks.LIBC.syscall(PIDFD_OPEN, pid, 0))


class KernelSource:
    """The process that forks the kernels of one name."""

    def __init__(self, kernel: str) -> None:
        self.kernel = kernel
        self.process: Popen[bytes] | None = None
        self.is_possible = kernel == MINIMAL or bool(OF_ENVIRONMENT.fullmatch(kernel))

    def start(self) -> bool:
        command = shlex.join(get_kernel_spec(self.kernel).argv)
        if LAUNCHER not in command:
            return False
        words = shlex.split(command.replace(LAUNCHER, forks.__file__))
        self.link, theirs = socket.socketpair()
        with theirs:
            link, variables = theirs.fileno(), runner.variables_for(self.kernel)
            self.process = Popen(words, stdin=link, stdout=DEVNULL, stderr=DEVNULL, env=variables)
        self.link.settimeout(START_S)
        return bool(self.link.recv(1))

    def is_ready(self) -> bool:
        """If not, the kernel starts in its sandbox, which also reports what is wrong with it."""
        if self.is_possible and (not self.process or self.process.poll() is not None):
            self.is_possible = False
            with suppress(KeyError, OSError):
                self.is_possible = self.start()
        return self.is_possible


def end_all(sandbox: int) -> None:
    """The first process ends only after all others."""
    forks.LIBC.syscall(PIDFD_SEND_SIGNAL, sandbox, signal.SIGKILL, None, 0)
    select.select([sandbox], [], [])
    os.close(sandbox)


@contextmanager
def sandbox_for(task: Task, bwrap: list[str], log: int) -> Iterator[int | None]:
    """Gives a pidfd of its first process, or None after an error. No process outlives it."""
    info, writing = os.pipe()
    options = ["--ro-bind", task.folder, "/files", "--ro-bind", str(REQUEST), "/request"]
    options += ["--remount-ro", "/dev", "--remount-ro", "/", "--info-fd", str(writing)]
    # The shell answers once the sandbox is complete.
    words = [*bwrap, *options, "sh", "-c", "echo; exec sleep infinity >/dev/null"]
    with ExitStack() as stack:
        about = stack.enter_context(open(info))
        made = stack.enter_context(Popen(words, stdout=PIPE, stderr=log, pass_fds=[writing]))
        stack.callback(made.kill)
        os.close(writing)
        first = None
        if made.stdout and made.stdout.read(1):
            first = pidfd_of(json.load(about)["child-pid"])
            stack.callback(end_all, first)
        yield first


@contextmanager
def pipe_to(path: Path, *words: str) -> Iterator[int]:
    """Through that program. It waits until every process has closed the pipe."""
    with path.open("wb") as file, Popen(words, stdin=PIPE, stdout=file) as program:
        assert program.stdin
        yield program.stdin.fileno()


def fork_both(sandbox: int, source: KernelSource, result: int, log: int) -> int:
    """The kernel and its runner. Gives the runner's id."""
    is_forked = source.is_ready()
    for_runner, for_kernel = socket.socketpair()
    with for_runner, for_kernel:
        if is_forked:
            socket.send_fds(source.link, [b"."], [sandbox, for_kernel.fileno(), log])
        streams = [for_runner.fileno(), result, log]
        return forks.fork_into(sandbox, streams, lambda: runner.run(source.kernel, is_forked))


def run_task(task: Task, source: KernelSource, bwrap: list[str], seconds: int) -> None:
    """From REQUEST to LOG and RESULT."""
    pid = 0
    with (
        pipe_to(LOG, "tail", "-c", "4K") as log,
        pipe_to(RESULT, "head", "-c", "32M") as result,
        sandbox_for(task, bwrap, log) as sandbox,
    ):
        if sandbox is not None:
            ended = pidfd_of(pid := fork_both(sandbox, source, result, log))
            select.select([ended], [], [], seconds)
            os.close(ended)
    if pid:
        os.waitpid(pid, 0)


def main() -> None:
    folder, job, restarts, bwrap = Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]), sys.argv[4:]
    plan, end = json.loads((folder / PLAN).read_text()), time.monotonic() + SHIFT_S
    tasks = [Task(*each) for each in plan["tasks"]]
    sources = {each.kernel: KernelSource(each.kernel) for each in tasks}
    runner.warm_up()
    for number in claimed_by(job, folder / CLAIMS, len(tasks), is_requeued=restarts > 0):
        task = tasks[number]
        copy_request(folder, task, REQUEST)
        run_task(task, sources[task.kernel], bwrap, plan["seconds"])
        finish(folder / CLAIMS / str(number), job, LOG, RESULT)
        if time.monotonic() > end:
            break


if __name__ == "__main__":
    main()
