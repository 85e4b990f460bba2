"""Answers each connection to the gate in a fork, as a start of Python costs more than most answers."""

import json
import os
import select
import signal
import socket
import time
import traceback
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NoReturn

from cluster_os import wire
from cluster_os.system import Failure, Refusal

HUB_UID = 60900
MAX_REQUEST = 2**18
# Above the hub's own limits, in hub/node.py.
MAX_FORKS = 96
# The next request starts it again. So it takes no memory while idle, and runs a new release's code.
LIFE_S = 60
# Counting a large home takes longest.
REQUEST_S = 1800

Answer = Callable[[dict[str, Any]], object]


def reply_to(line: bytes, answer: Answer) -> dict[str, object]:
    try:
        return {"answer": answer(json.loads(line))}
    except (Refusal, Failure, OSError) as error:
        return {"refused": str(error)}
    except (KeyError, TypeError, ValueError):
        return {"refused": "no such user, or the request is not understood"}


def send(connection: socket.socket, reply: dict[str, object]) -> None:
    with suppress(OSError):
        connection.sendall(json.dumps(reply).encode() + b"\n")


def end_fork(*_: object) -> NoReturn:
    """With all the programs that it has started."""
    os.killpg(os.getpid(), signal.SIGKILL)
    os._exit(1)


def answer_in_fork(connection: socket.socket, answer: Answer) -> NoReturn:
    try:
        os.setsid()
        signal.signal(signal.SIGALRM, end_fork)
        signal.alarm(REQUEST_S)
        send(connection, reply_to(connection.makefile("rb").readline(MAX_REQUEST), answer))
    except BaseException:
        traceback.print_exc()
    end_fork()


def serve(listener: socket.socket, answer: Answer) -> None:
    until, forks = time.monotonic() + LIFE_S, set[int]()
    while (left_s := until - time.monotonic()) > 0 and select.select([listener], [], [], left_s)[0]:
        forks = {pid for pid in forks if os.waitpid(pid, os.WNOHANG)[0] == 0}
        with listener.accept()[0] as connection:
            if wire.uid_of(connection) != HUB_UID:
                send(connection, {"refused": "only the hub may ask"})
            elif len(forks) >= MAX_FORKS:
                send(connection, {"refused": "too many requests at once"})
            elif pid := os.fork():
                forks.add(pid)
            else:
                listener.close()
                answer_in_fork(connection, answer)
