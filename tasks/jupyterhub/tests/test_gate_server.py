"""The gate's forks, on a real socket."""

import json
import multiprocessing
import os
import socket
import subprocess

import pytest

from ..controller import gate_server


def answer(request):
    if request["ask"] == "crash":
        raise RuntimeError("a fault")
    return {"pid": os.getpid(), "code": subprocess.run(["sh", "-c", "exit 7"]).returncode}


@pytest.fixture
def start(tmp_path, monkeypatch):
    servers = []

    def connect():
        client = socket.socket(socket.AF_UNIX)
        client.connect(str(tmp_path / "socket"))
        return client

    def started(hub_uid):
        monkeypatch.setattr(gate_server, "HUB_UID", hub_uid)
        with socket.create_server(str(tmp_path / "socket"), family=socket.AF_UNIX) as listener:
            fork = multiprocessing.get_context("fork")
            servers.append(fork.Process(target=gate_server.serve, args=(listener, answer)))
            servers[0].start()
        return connect, servers[0]

    yield started
    servers[0].kill()
    servers[0].join()


def ask(client, line=b'{"ask": "pid"}\n'):
    with client:
        client.sendall(line)
        return json.loads(client.makefile().readline() or "null")


def test_requests_are_independent_and_outlive_the_server(start):
    connect, server = start(os.getuid())
    slow = connect()
    assert ask(connect(), b'{"ask": "crash"}\n') is None
    assert "not understood" in ask(connect(), b"[\n")["refused"]
    first = ask(connect())["answer"]
    server.kill()
    server.join()
    last = ask(slow)["answer"]
    assert first["code"] == last["code"] == 7
    assert len({first["pid"], last["pid"], server.pid}) == 3


def test_another_user_is_refused_before_anything_is_read(start):
    connect, _ = start(os.getuid() + 1)
    with connect() as client:
        assert json.loads(client.makefile().readline()) == {"refused": "only the hub may ask"}


def test_a_request_beyond_the_limit_is_refused(start, monkeypatch):
    monkeypatch.setattr(gate_server, "MAX_FORKS", 1)
    connect, _ = start(os.getuid())
    slow = connect()
    with connect() as client:
        assert json.loads(client.makefile().readline()) == {"refused": "too many requests at once"}
    assert ask(slow)["answer"]["code"] == 7
