import os

import pytest
from cluster_os.view import Node, View

from ..controller import logins, record
from ..controller.record import Record
from ..controller.schedule import Run
from ..controller.update import Update


@pytest.fixture(autouse=True)
def machine(monkeypatch, tmp_path):
    monkeypatch.setattr(record, "FILE", tmp_path / "record.json")
    monkeypatch.setattr(logins, "NOLOGIN", tmp_path / "nologin")
    monkeypatch.setattr(os, "kill", lambda *_: None)


def test_a_node_starts_only_when_its_current_request_is_granted_and_nothing_is_in_the_way():
    # For each check: the other node's phase, and the check whose request the agent has granted.
    steps = [("done", None), ("done", None), ("draining", 0), ("done", 0), ("done", 0), ("done", 3)]
    requests = []

    def view():
        phase, granted = steps[len(requests)]
        other = Node("a", "a", "", values={"format": 1, "phase": phase, "at": 5})
        turn = "" if granted is None else requests[granted]
        return View(Node("b", "b", ""), {"a": other}, turn=turn)

    update = Update(Record(), view)
    update.pause = lambda *_: requests.append(update.record.turn_request)
    update.await_turn(Run(5))
    first, second = requests[0], requests[3]
    assert requests == [first, first, "", second, second]
    assert len({first, second, ""}) == 3


@pytest.mark.parametrize("end", ["done", "failed", "idle", "checking"])
def test_the_turn_outlasts_a_reboot_and_ends_with_the_update(end):
    Record(turn_request="mine").save()
    for phase in ("draining", "installing", "rebooting", "starting", end):
        assert Record.load().turn_request == "mine"
        Update(Record.load(), None).enter(phase, "")
    assert Record.load().turn_request == ""


@pytest.mark.parametrize("is_changed", [False, True])
def test_after_a_failure_only_an_unchanged_node_returns_to_service(monkeypatch, is_changed):
    monkeypatch.setattr("tasks.system.controller.update.run", lambda *_, **__: "")
    Update(Record(held=True, is_changed=is_changed), None).end("failed", "apt")
    assert Record.load().held == is_changed
