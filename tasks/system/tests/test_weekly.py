"""Takes one node through a weekly run, on a machine that only records what is done to it."""

import os
import time
from types import SimpleNamespace

import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import apt, boot, logins, record, update, weekly
from ..controller.record import Record
from ..controller.schedule import Run
from ..controller.update import Update
from ..controller.weekly import Use

VARS = {"system_window": {"days": [6], "start_minute": 180}, "system_window_hours": 6}


class Rebooted(Exception):
    pass


@pytest.fixture
def pc(monkeypatch, tmp_path):
    """`uses` has the answers to whether it is in use. After the last, it is idle."""
    pc = SimpleNamespace(did=[], uses=[], nodes="abc", harm="", record=Record(), notes=[])

    def does(name):
        return lambda *_, **__: pc.did.append(name)

    def view():
        nodes = {name: Node(name, name, "") for name in pc.nodes}
        return View(nodes["a"], nodes, vars=VARS, turn=pc.record.turn_request)

    def reboot():
        pc.did.append("reboot")
        raise Rebooted

    def install():
        pc.did.append("install" if logins.NOLOGIN.exists() else "install with logins open")

    for owner, names in {
        os: {"kill": lambda *_: None},
        record: {"FILE": tmp_path / "record"},
        logins: {"NOLOGIN": tmp_path / "nologin"},
        update: {
            "BEFORE_REBOOT": tmp_path / "rebooting",
            "REBOOT_REQUIRED": tmp_path / "required",
            "is_ready": lambda _: True,
            "run": lambda *argv, **_: "--end" in argv and pc.did.append("release"),
        },
        weekly: {
            "unfitness": lambda *_: "",
            "use_of": lambda *_: pc.uses.pop(0) if pc.uses else Use(),
            "harm": lambda: pc.harm,
        },
        apt: dict.fromkeys(("use_archive", "download", "clean", "is_interrupted"), lambda *_: None)
        | {"pending": lambda: apt.Pending(1), "has_security_source": lambda: True}
        | {"install": install},
        boot: dict.fromkeys(("keep_running_kernel", "install_loader", "accept"), lambda: None)
        | {"newest": lambda: "new", "try_once": does("try kernel"), "ON_TRIAL": tmp_path / "trial"},
    }.items():
        for name, value in names.items():
            monkeypatch.setattr(owner, name, value)
    pc.update = Update(pc.record, view)
    pc.update.pause = lambda *_: pc.notes.append(pc.record.note)
    pc.update.drain, pc.update.reboot = does("drain"), reboot
    return pc


def carry_out(pc, age_s=86400, accepts_outage=False):
    try:
        pc.update.carry_out(Run(int(time.time()) - age_s, True, accepts_outage))
    except Rebooted:
        return pc.did
    assert not logins.NOLOGIN.exists()
    return pc.did


@pytest.mark.parametrize(
    ("use", "age_s", "nodes", "is_awaited"),
    [
        (Use(delayed="jobs"), 86400, "abc", True),
        (Use(delayed="jobs"), 60, "abc", False),
        (Use(delayed="jobs"), 60, "ab", True),
        (Use(harmed="a lesson"), 60, "abc", True),
    ],
)
def test_only_jobs_are_drained_and_only_in_the_window(pc, use, age_s, nodes, is_awaited):
    pc.uses, pc.nodes = [use], nodes
    assert carry_out(pc, age_s)[:2] == ["drain", "install"]
    assert pc.notes[0].startswith("not now") == is_awaited


def test_a_login_that_begins_during_the_drain_gets_the_node_back(pc):
    pc.uses = [Use(), Use(), Use(harmed="a login")]
    assert carry_out(pc) == ["drain", "release", "drain", "install", "reboot"]
    assert "not now: a login" in pc.notes


def test_two_nodes_install_and_leave_the_reboot_to_the_operator(pc):
    pc.nodes = "ab"
    assert carry_out(pc) == ["drain", "install", "try kernel", "release"]
    assert (pc.record.phase, pc.record.next_kernel) == ("done", "new")
    assert update.REBOOT_REQUIRED.exists()


def test_two_nodes_reboot_if_the_outage_is_accepted(pc):
    pc.nodes = "ab"
    assert carry_out(pc, accepts_outage=True) == ["drain", "install", "reboot"]


def test_a_lesson_that_comes_near_during_the_installation_postpones_the_reboot(pc):
    pc.harm = "a lesson"
    assert "reboot" not in carry_out(pc)
    assert (pc.record.phase, pc.record.held) == ("idle", False)


def fail(*_):
    raise Failure("broken")


@pytest.mark.parametrize(
    ("step", "phase"), [("use_archive", "idle"), ("download", "idle"), ("install", "failed")]
)
def test_only_a_failure_that_has_changed_the_node_needs_the_operator(pc, monkeypatch, step, phase):
    monkeypatch.setattr(apt, step, fail)
    carry_out(pc)
    assert (pc.record.phase, pc.record.held) == (phase, phase == "failed")
    assert "broken" in (pc.record.note if phase == "failed" else pc.record.setback)


def test_a_live_cluster_has_no_run():
    me = Node("a", "a", "")
    assert weekly.run_of(View(me, {}, vars=VARS)).is_weekly
    assert weekly.run_of(View(me, {}, vars=VARS, hooks={"live": {}})) is None


def test_a_join_begins_the_half_hour_of_waiting_again(monkeypatch, tmp_path):
    monkeypatch.setattr(weekly, "STARTED", tmp_path / "started")
    weekly.note_start(has_grown=False)
    assert weekly.is_settling()
    os.utime(weekly.STARTED, (0, time.time() - 1801))
    weekly.note_start(has_grown=False)
    assert not weekly.is_settling()
    weekly.note_start(has_grown=True)
    assert weekly.is_settling()
