"""When the controller takes a step. The lab tests cover what the steps do."""

from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from cluster_os.system import Failure

from ..controller import service
from ..controller.system import read_settings
from .views import agent_view, make_view, server


@dataclass
class Machine:
    controller: service.Shared = field(default_factory=service.Shared)
    now: float = 1
    due: tuple[str, ...] = ("mount",)
    failing: str = ""
    taken: list[str] = field(default_factory=list)

    def take(self, name: str) -> None:
        self.taken.append(name)
        if name == self.failing:
            raise Failure("refused")

    def run(self, **view: Any) -> list[str]:
        self.taken, view = [], {"users": [], **view}
        self.status = self.controller.status(replace(agent_view("up", {}), **view))
        return self.taken


@pytest.fixture
def machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Machine:
    own = Machine()
    (tmp_path / "view.json").write_text('{"homes": true}')
    monkeypatch.setattr("tasks.shared.controller.system.SETTINGS", tmp_path / "view.json")
    monkeypatch.setattr("tasks.shared.controller.system.USERS", tmp_path / "users.json")
    monkeypatch.setattr("tasks.shared.controller.group_folders.HANDOUTS", tmp_path / "handouts")
    monkeypatch.setattr("tasks.shared.controller.leases.WAITING", tmp_path / "waiting.json")
    monkeypatch.setattr("tasks.shared.controller.leases.LEASE_UNTIL", tmp_path / "lease-until")
    monkeypatch.setattr("time.monotonic", lambda: own.now)
    monkeypatch.setattr("tasks.shared.controller.service.load", lambda _: (make_view("up", {}), ""))
    monkeypatch.setattr(
        "tasks.shared.controller.service.due_steps",
        lambda _: [(s, partial(own.take, s)) for s in own.due],
    )
    monkeypatch.setattr("tasks.shared.controller.report.why_not_ready", lambda _: "")
    monkeypatch.setattr("tasks.shared.controller.report.published", lambda *_: {})
    return own


def test_a_paused_role_only_reports(machine: Machine) -> None:
    assert machine.run(paused=True) == []
    assert machine.status["state"] == "ready"


def test_steps_wait_for_the_users_and_keep_the_last_list(machine: Machine) -> None:
    assert machine.run(users=None) == []
    ann = {"name": "ann", "uid": 7, "former_uids": [6], "groups": [{"name": "lab", "gid": 9}]}
    assert machine.run(users=[ann]) == machine.run(users=None) == ["mount"]
    lists = {"users": {"ann": 7}, "former_uids": {"ann": [6]}, "groups": {"lab": 9}}
    assert read_settings() == {"homes": True, "memberships": {"ann": {"lab": 0}}, **lists}


def test_steps_wait_for_the_playbook_to_write_a_new_brick_folder(machine: Machine) -> None:
    assert machine.run(vars={"shared_brick_folder": "/srv/new"}) == []
    assert machine.run(vars={"shared_brick_folder": "/srv/x"}) == ["mount"]


def test_a_failed_change_backs_off_and_does_not_delay_the_mount(machine: Machine) -> None:
    machine.due, machine.failing = ("add a copy", "mount"), "add a copy"
    assert machine.run() == ["add a copy", "mount"]
    assert machine.run(revision=1) == ["mount"]
    assert machine.status["message"] == "cannot add a copy: refused"
    machine.now += 2
    assert machine.run() == ["add a copy", "mount"]


def test_nothing_is_served_without_the_firewall_table(machine: Machine) -> None:
    machine.failing = "load the firewall table"
    machine.due = (machine.failing, "start the server")
    assert machine.run() == [machine.failing]
    assert machine.run() == []


def test_glusterd_gets_time_to_start_its_brick(machine: Machine) -> None:
    machine.due = (service.START_BRICK,)
    assert machine.run() == []
    machine.now += service.BRICK_DELAY_S
    assert machine.run() == [service.START_BRICK]


def test_only_a_change_of_the_servers_starts_frequent_passes(machine: Machine) -> None:
    def interval(states: str, published: dict[int, Any], **view: Any) -> float:
        machine.now += 60
        machine.run(nodes=agent_view(states, published).nodes, **view)
        return machine.controller.interval_s

    servers = {2: server(2)}
    assert interval("up up", servers) == 5
    assert interval("up up up", servers | {3: {"volume": None}}, revision=9) == 30
    assert interval("up down up", servers) == 5
