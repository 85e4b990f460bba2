"""The controller's decisions. The lab tests cover what SLURM does with them."""

import json

import pytest
from cluster_os.system import Failure

from ..controller import launches, recovery, service, watch
from ..controller.slurm import NodeState, parse_nodes
from ..controller.watch import Job

IDLE = NodeState("a", frozenset({"IDLE"}), "")


def drained(reason, name="a"):
    return NodeState(name, frozenset({"IDLE", "DRAIN"}), reason)


@pytest.mark.parametrize(
    "end, reason",
    [
        ("", ""),
        (" Reason=a [new] fan [root@2026-12-30T05:00:00] Comment=x", "a [new] fan"),
        (" Reason=fan : Not responding [slurm@2026-12-30T05:00:00]", "fan"),
    ],
)
def test_a_reason_is_read_without_its_author(end, reason):
    line = f"NodeName=a Arch=x86_64 State=IDLE+DRAIN ThreadsPerCore=1{end}"
    assert parse_nodes(line) == [drained(reason)]


@pytest.mark.parametrize(
    "reason, is_slurms",
    [
        ("Duplicate jobid", True),
        ("Kill task failed", True),
        ("Kill task failed (JobId=7 StepId=0)", True),
        ("Prolog error", True),
        ("Epilog error", True),
        ("Node unexpectedly rebooted", True),
        ("Low RealMemory (reported:7 < 100.00% of configured:8), Low CPUs", True),
        ("gres/gpu count reported lower than configured (0 < 1)", True),
        ("Prolog error, keep it out until Monday", False),
        ("new fan", False),
    ],
)
def test_only_slurms_own_reasons_are_passing(reason, is_slurms):
    assert bool(recovery.BY_SLURM.fullmatch(reason)) == is_slurms


class Node:
    def __init__(self, monkeypatch, tmp_path):
        self.now, self.obstacle, self.updates = 0, "", []
        self.recovery = recovery.Recovery()
        monkeypatch.setattr("time.monotonic", lambda: self.now)
        monkeypatch.setattr("tasks.slurm.controller.recovery.DRAINED", tmp_path / "drained")
        monkeypatch.setattr("tasks.slurm.controller.recovery.obstacle", lambda _: self.obstacle)
        monkeypatch.setattr(
            "tasks.slurm.controller.slurm.update_node", lambda _, *words: self.updates.append(words)
        )

    def seconds_until_return(self):
        began = self.now
        while self.recovery.attempt(drained("Epilog error")):
            self.now += 1
        self.recovery.note_in_service()
        return self.now - began


@pytest.fixture
def node(monkeypatch, tmp_path):
    return Node(monkeypatch, tmp_path)


def test_returns_back_off_and_end_until_an_operator_resumes_the_node(node):
    assert [node.seconds_until_return() for _ in range(4)] == [20, 60, 300, 900]
    for _ in range(2):
        with pytest.raises(Failure, match="after 4 returns.*State=RESUME") as failure:
            node.seconds_until_return()
        assert failure.value.is_final
        node.now += 2 * recovery.WINDOW_S
    assert node.updates == [("RESUME",)] * 4
    node.recovery.note_in_service()
    assert node.seconds_until_return() == 20


def test_old_returns_do_not_count(node):
    node.seconds_until_return()
    node.now += recovery.WINDOW_S
    assert node.seconds_until_return() == 20


def test_a_node_that_fails_its_check_stays_out(node):
    node.obstacle = "the process 7 cannot be killed"
    with pytest.raises(Failure, match=node.obstacle):
        node.seconds_until_return()
    assert node.updates == []


def test_an_operators_drain_is_put_back_until_the_node_has_been_in_service(node):
    node.recovery.note_drained_by_hand("fan")
    node.seconds_until_return()
    node.seconds_until_return()
    assert node.updates == [("DRAIN", "fan"), ("RESUME",)]


@pytest.mark.parametrize(
    "status, is_left",
    [
        ("Name:\tpython\nState:\tD (disk sleep)\nShdPnd:\t0000000000000100", True),
        ("Name:\tpython\nState:\tD (disk sleep)\nShdPnd:\t0000000000000000", False),
        ("Name:\tslurmstepd\nState:\tS (sleeping)\nUid:\t0\t0", True),
        ("Name:\tslurmstepd\nState:\tS (sleeping)\nUid:\t1000\t1000", False),
    ],
)
def test_leftovers_are_unkillable_processes_and_steps_of_ended_jobs(tmp_path, status, is_left):
    (tmp_path / "5").mkdir()
    (tmp_path / "5/status").write_text(status)
    (tmp_path / "5/cmdline").write_text("slurmstepd: [7.batch]\0")
    assert bool(recovery.leftover({"8"}, tmp_path)) == is_left
    assert "ended job" not in recovery.leftover({"7"}, tmp_path)


def test_a_mark_changes_with_the_reason_and_a_full_room_fits_the_published_values():
    def marks(*nodes):
        return watch.marks_of(list(nodes), {node.name for node in nodes})

    assert marks(IDLE) == {}
    assert marks(drained("fan"))["a"] != marks(drained("disk"))["a"]
    assert watch.marks_of([drained("down")], {"b"}) == {"b": "absent"}
    many = marks(*(drained("fan", f"room-101-seat-{at}") for at in range(1000)))
    assert watch.ALL in many and len(json.dumps(many)) < 8192


@pytest.mark.parametrize(
    "nodes, jobs, closed, what",
    [
        ([IDLE], [Job("1", "PD", "Resources")], [], "no job runs"),
        ([IDLE], [Job("1", "PD", "Resources"), Job("2", "R", "None")], [], ""),
        ([IDLE], [Job("1", "PD", "JobHeldUser"), Job("2", "PD", "BeginTime")], [], ""),
        ([drained("fan")], [Job("1", "PD", "Resources")], [], ""),
        ([IDLE], [Job("1", "CG", "None")], [], "jobs are stuck"),
        ([IDLE], [], ["all"], "the partition all"),
    ],
)
def test_a_queue_warns_only_when_it_has_not_moved_for_a_while(nodes, jobs, closed, what):
    queue = watch.QueueWatch()
    assert queue.warnings(nodes, jobs, closed, 0) == []
    found = queue.warnings(nodes, jobs, closed, 45)
    assert [each["what"][: len(what)] for each in found] == ([what] if what else [])
    assert queue.warnings([IDLE], [], [], 50) == queue.warnings(nodes, jobs, closed, 55) == []


def test_only_a_batch_job_that_started_before_the_controller_and_is_not_here_is_missing():
    rows = ["1 a 1 150 1", "2 a 1 150 0", "3 a 1 150 1", "4 b 1 150 1", "5 a 0 150 0"]
    listing = "".join(f"{row} RUNNING N/A\n" for row in [*rows, "6 a 1 99 1", "7 a 1 200 1"])
    listing += "8 a 1 150 1 CONFIGURING N/A\n9 a 1 150 1 RUNNING 1\n"
    assert launches.missing(listing, "a", {"3"}, range(100, 200)) == [("1", True), ("2", False)]


def test_a_mount_is_the_first_line_of_its_file(tmp_path, monkeypatch):
    monkeypatch.setattr(service, "ETC", tmp_path)
    (tmp_path / "mounts.d").mkdir()
    for name in ("proc", "not-mounted"):
        (tmp_path / "mounts.d" / name).write_text(f"/{name}\n# Written by a role.\n")
    assert service.Slurm().silent_mounts() == ["/not-mounted"]
