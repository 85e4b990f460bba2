import os
import socket
from contextlib import ExitStack

import pytest
from cluster_os import wire
from cluster_os.system import Failure, Waiting
from cluster_os.view import Node, View

NODE = Node("a", "a", "127.0.0.1")


def view_with(secrets):
    return View(NODE, {}, secrets=secrets)


@pytest.fixture
def port():
    with socket.create_server((NODE.ipv4, 0)) as free:
        return free.getsockname()[1]


def test_the_kernel_names_a_local_caller(tmp_path):
    wire.Server(None, lambda _, request: request["uid"]).listen_here(tmp_path / "s", 0o600)
    with wire.request_here(tmp_path / "s", {"uid": 4321}) as server:
        assert server.result() == os.getuid()


@pytest.mark.parametrize(("secrets", "sent"), [({"peers": "x"}, "y"), ({}, None)])
def test_a_node_needs_the_secret(port, secrets, sent):
    wire.Server(lambda: view_with(secrets), lambda *_: True).listen_on_mesh(port)
    with wire.request(view_with({"peers": sent}), NODE, port, {}) as server:
        with pytest.raises(Failure, match="same secret"):
            server.result()


def test_one_caller_cannot_take_all_connections(port, monkeypatch):
    monkeypatch.setattr(wire, "REQUEST_S", 600)
    view = view_with({"peers": "x"})
    wire.Server(lambda: view, lambda *_: True).listen_on_mesh(port)
    with ExitStack() as held:
        for _ in range(wire.MAX_CONNECTIONS + 1):
            last = held.enter_context(
                socket.create_connection((NODE.ipv4, port), 60, ("127.0.0.2", 0))
            )
        assert b"too many requests" in last.recv(100)
        with wire.request(view, NODE, port, {}) as server:
            assert server.result() is True


def test_a_listener_waits_starts_once_and_restarts_for_a_new_address():
    starts = []
    listener = wire.PeerListener(lambda: starts.append(1))
    for early in (view_with({}), View(Node("a", "a", ""), {}, secrets={"peers": "x"})):
        with pytest.raises(Waiting):
            listener.ensure(early)
    assert starts == []
    listener.ensure(view_with({}), needs_secret=False)
    listener.ensure(view_with({"peers": "x"}))
    assert starts == [1]
    with pytest.raises(SystemExit):
        listener.ensure(View(Node("a", "a", "127.0.0.2"), {}), needs_secret=False)
