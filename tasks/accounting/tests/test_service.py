"""What the controller does for a view. Its programs are recorded, not run."""

import json
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from cluster_os.class_changes import TEAM_GIDS
from cluster_os.view import Node, Values, View

from ..controller import connection, leader, service, slurmdbd, standby_runs
from ..controller.accounts import Listing
from ..controller.plan import Outcome, make_plan

SETTINGS = {
    "accounting_default_time": 1440,
    "accounting_max_time": "unlimited",
    "accounting_limits": {},
    "accounting_user_limits": {"bob": {"time": 30}},
    "accounting_group_limits": {},
    "accounting_local_users": [],
    "accounting_keep_months": 12,
    "address": "10.0.255.2",
    "gather": "linux",
}
ME = Node("a", "node1", "10.0.0.1")
SERVER = Node("b", "node2", "10.0.0.2", values={"serves": True})


def view_of(*names: str, other: Node = SERVER) -> View:
    groups = [{"name": "class", "gid": 1}, {"name": "class.team", "gid": TEAM_GIDS[0]}]
    users = [{"name": name, "uid": 2000, "groups": groups} for name in names]
    return View(ME, {"a": ME, "b": other}, users=users)


class Machine:
    def __init__(self) -> None:
        self.controller = service.Accounting()
        self.now = 0.0
        self.units: dict[str, str] = {}
        self.failing: set[str] = set()
        self.outcome: Outcome = {"done": [], "problem": "", "is_finished": True}
        self.ran: list[str] = []
        self.plan: Values = {}
        self.status: Values = {}

    def run(self, *argv: str, stdin: str = "", timeout: float = 0) -> str:
        if not self.succeeds(*argv):
            raise service.Failure(f"{argv[-1]} failed")
        self.plan = json.loads(stdin) if stdin else self.plan
        return json.dumps(self.outcome) if stdin else ""

    def succeeds(self, *argv: str, timeout: float = 0) -> bool:
        self.ran.append(argv[-1])
        return argv[-1] not in self.failing

    def lead(self, invocation: str = "1") -> None:
        service.LEADING.mkdir(exist_ok=True)
        self.units["slurmdbd.service"] = invocation

    def follow(self, view: View) -> list[str]:
        """One pass. Returns the last word of each program that it has run."""
        self.ran = []
        self.status = self.controller.status(view)
        return self.ran


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    machine = Machine()
    paths = {connection: "CONF DEFAULT_TIMES UNREAD PASSWD", leader: "DUMP DUMP_FAILURE"}
    paths[standby_runs] = "STANDBY_FAILURE"
    for module, names in paths.items():
        for name in names.split():
            monkeypatch.setattr(module, name, tmp_path / name)
        monkeypatch.setattr(module, "run", machine.run)
        monkeypatch.setattr(module, "succeeds", machine.succeeds, raising=False)
        monkeypatch.setattr(module, "invocation", lambda unit: machine.units.get(unit, ""))
    monkeypatch.setattr(standby_runs, "SNAPSHOTS", tmp_path)
    monkeypatch.setattr("time.monotonic", lambda: machine.now)
    monkeypatch.setattr(service, "SETTINGS", tmp_path)
    monkeypatch.setattr(service, "LEADING", tmp_path / "leading")
    (tmp_path / "settings.json").write_text(json.dumps(SETTINGS))
    connection.PASSWD.touch()
    return machine


def test_the_leader_creates_the_accounts_before_it_connects_and_is_ready(node: Machine) -> None:
    node.lead()
    for waits_for in ("slurmdbd.service", "sync"):
        node.failing = {waits_for}
        assert node.follow(view_of("ada"))[-1] == waits_for
        assert (node.status["state"], node.status["values"]["serves"]) == ("working", False)
    node.failing = set()
    assert node.follow(view_of("ada")) == ["sync", "reconfigure", "tres"]
    assert (node.status["state"], node.status["values"]["serves"]) == ("ready", True)
    assert node.status["values"]["status"].endswith("unknown users or groups: bob")


def test_only_users_a_new_database_and_the_repair_start_a_sync(node: Machine) -> None:
    node.lead()
    node.follow(view_of("ada"))
    other = replace(view_of("ada", other=replace(SERVER, state="down")), revision=2)
    assert other.users
    other.users[0]["email"] = "ada@example.org"
    assert node.follow(other) == []
    assert node.follow(view_of("ada", "eve")) == ["sync"]
    assert list(node.plan["users"]) == ["nobody", "ada", "eve"]
    node.lead("2")
    assert node.follow(view_of("ada", "eve")) == ["slurmdbd.service", "sync"]
    node.now += 900
    assert node.follow(view_of("ada", "eve")) == ["sync", "tres"]


def test_a_refused_change_holds_back_readiness_but_not_the_connection(node: Machine) -> None:
    node.lead()
    node.outcome = {"done": [], "problem": "the GPU limits wait", "is_finished": False}
    assert "reconfigure" in node.follow(view_of("ada"))
    assert (node.follow(view_of("ada")), node.status["message"]) == ([], "the GPU limits wait")
    node.outcome["problem"] = ""
    for delay_s in (10, 60):
        node.now += delay_s
        assert (node.follow(view_of("ada")), node.status["state"]) == (["sync"], "ready")


@pytest.mark.parametrize("change", [{"users": None}, {"paused": True}])
def test_no_users_and_a_pause_change_nothing(node: Machine, change: Values) -> None:
    node.lead()
    connection.CONF.write_text("# Earlier.\nAccountingStorageType=accounting_storage/slurmdbd\n")
    assert node.follow(replace(view_of("bob"), **change)) == ["slurmdbd.service", "tres"]
    assert (node.status["state"], node.status["values"]["serves"]) == ("ready", True)
    assert not connection.DEFAULT_TIMES.exists()


def test_a_worker_connects_once_a_leader_serves_and_stays_connected(node: Machine) -> None:
    absent = replace(SERVER, state="down")
    assert node.follow(view_of(other=absent)) == []
    assert node.status["message"] == "waiting for the database"
    assert node.follow(view_of()) == ["reconfigure", "tres"]
    assert node.follow(view_of("ada", other=absent)) == []
    assert (node.status["state"], node.status["values"]) == ("ready", {})


def test_a_new_user_with_a_limit_by_name_gets_it_enforced_and_a_default_time(node: Machine) -> None:
    node.follow(view_of("ada"))
    assert "Enforce" not in connection.CONF.read_text()
    node.failing = {"reconfigure"}
    node.follow(view_of("ada", "bob"))
    node.failing, node.controller = set(), service.Accounting()
    assert "reconfigure" in node.follow(view_of("ada", "bob"))
    assert "\nAccountingStorageEnforce=associations,limits,qos\n" in connection.CONF.read_text()
    assert connection.DEFAULT_TIMES.read_text() == "bob class 30\n"


def test_slurmctld_is_reconfigured_once_it_runs_and_looks_up_new_users(node: Machine) -> None:
    node.units["slurmctld.service"], node.failing = "1", {"slurmctld.service"}
    assert node.follow(view_of()) == ["slurmctld.service"]
    node.failing = set()
    assert "reconfigure" in node.follow(view_of())
    assert node.follow(view_of()) == []
    assert node.follow(view_of("ada")) == ["controller-users"]


def test_a_failed_dump_is_a_warning_and_is_tried_again(node: Machine) -> None:
    node.lead()
    leader.DUMP_FAILURE.write_text("no space\n")
    assert node.follow(view_of())[-1] == "cluster-os-accounting-dump.service"
    [warning] = node.status["values"]["protection"]["warnings"]
    what = "the job history is not being copied: no space"
    assert node.status["message"] == warning["what"] == what


def test_a_standby_follows_large_snapshots_and_backs_off_after_a_failure(node: Machine) -> None:
    def is_started(after_s: int, snapshot: str, size: int, other: Node = SERVER) -> bool:
        node.now += after_s
        (standby_runs.SNAPSHOTS / f"{snapshot}.tar.gz").write_bytes(bytes(size))
        return standby_runs.UNIT in node.follow(view_of(other=other))

    large = standby_runs.MIN_SNAPSHOT_BYTES
    assert not is_started(60, "1-1", large - 1)
    assert not is_started(60, "1-2", large, other=replace(SERVER, state="down"))
    assert [is_started(60, "1-2", large) for _ in range(2)] == [True, False]
    assert [is_started(10, name, large) for name in ("1-3", "1-4")] == [True, False]
    standby_runs.STANDBY_FAILURE.write_text("no space\n")
    assert [is_started(each, "1-5", large) for each in (60, 900)] == [False, True]
    [warning] = node.status["values"]["protection"]["warnings"]
    assert warning["what"] == "node1: a failover would first load the job history: no space"


def test_900_new_users_go_to_one_sacctmgr(monkeypatch: pytest.MonkeyPatch) -> None:
    batches: list[str] = []

    def sacctmgr(argv: list[str], **options: Any) -> subprocess.CompletedProcess[str]:
        batches.append(options["input"])
        return subprocess.CompletedProcess(argv, 1, "", "refused")

    monkeypatch.setattr(slurmdbd, "read_text", lambda _: "ClusterName=c")
    monkeypatch.setattr(slurmdbd, "write", lambda *_: None)
    monkeypatch.setattr(slurmdbd.Slurmdbd, "listing", lambda _: Listing("c", {}, {}, {}, {}, True))
    monkeypatch.setattr(subprocess, "run", sacctmgr)
    plan = make_plan({**SETTINGS, "users": {f"user{n}": [] for n in range(900)}})
    outcome = slurmdbd.Slurmdbd().sync(plan)
    assert [batch.count("add user name=user") for batch in batches] == [900]
    assert (outcome["done"], outcome["is_finished"]) == ([], False)
    assert outcome["problem"].endswith(": refused")
