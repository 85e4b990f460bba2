from contextlib import nullcontext
from socket import socketpair

import pytest
from cluster_os import wire
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import server

ME = Node("1", "node1", "")
STARTING = Node("2", "node2", "")
RUNNING = Node("2", "node2", "", values={"format": 1})
DOWN = Node("2", "node2", "", state="down")


@pytest.fixture
def set_up(monkeypatch):
    """Routes a `setup`, and gives the node that got it. Each pause brings the next state of node2."""

    def route(address, *states):
        views = [View(ME, {"1": ME, "2": state}) for state in states]
        monkeypatch.setattr("time.sleep", lambda _: views.pop(0))
        router = server.Server.__new__(server.Server)
        router._current = lambda: views[0]
        near, far = map(wire.Connection, socketpair())

        def request(_view, node, *_):
            far.send({"done": node.name})
            return nullcontext(near)

        monkeypatch.setattr(wire, "request", request)
        with near.socket, near.reader, far.socket, far.reader:
            target = {"address": address, "secrets": {}}
            return router._route(near, {"ask": "setup", "target": target})

    return route


def test_setup_waits_until_the_view_shows_the_role_on_the_targets_node(set_up):
    assert set_up("node2:/mnt/usb", STARTING, STARTING, RUNNING) == "node2"


def test_a_node_that_never_runs_the_role_is_refused(set_up):
    with pytest.raises(Failure, match="does not run the role backup"):
        set_up("node2:/mnt/usb", *[STARTING] * 100)


@pytest.mark.parametrize(("name", "state"), [("node2", DOWN), ("node9", STARTING)])
def test_a_node_that_is_down_or_unknown_is_refused_without_a_wait(set_up, name, state):
    with pytest.raises(Failure, match=f"{name}, which is not up"):
        set_up(f"{name}:/mnt/usb", state)
