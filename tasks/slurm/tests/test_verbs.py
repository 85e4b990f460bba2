"""The decisions of cluster-os-slurm."""

import re
import shutil
import struct
import subprocess
from pathlib import Path

import pytest
from cluster_os.system import Failure
from hypothesis import given
from hypothesis import strategies as st

from ..controller.verbs import holds, leader, partitions, registration
from ..controller.verbs.node import Shown

ROLE = Path(__file__).parents[1]
LINE = (
    "NodeName=pc1 Arch=x86_64 CPUAlloc=0 CPUTot=8 AvailableFeatures=lab,gpu Gres=gpu:a:1(S:0-1),gpu:b:2"
    " SlurmdStartTime=None RealMemory=7000 State={} TmpDisk=750 Weight=1 Partitions=all,lab {}"
)


def node(state="IDLE", reason=""):
    return Shown(LINE.format(state, reason and f"Reason={reason} [root@2026-12-24T10:00:00]"))


def job_state(next_id):
    return struct.pack(">I17sHQI", 17, b"PROTOCOL_VERSION", 42 << 8, 2**31, next_id) + bytes(300)


@given(st.lists(st.tuples(st.integers(0, 9000), st.integers(0, 900)), max_size=12))
def test_no_job_id_is_given_twice_whatever_the_snapshots_have_missed(terms):
    """In each term, some jobs are in a snapshot and some are lost. Without any, it is the old one."""
    saved_next, first, highest = 1, 0, 0
    for saved, lost in terms:
        first = leader.first_job_id(leader.next_job_id(job_state(saved_next)), first)
        assert first > highest
        saved_next = first + saved if saved else saved_next
        highest = first + saved + lost


def test_job_ids_start_over_near_their_limit_and_survive_a_cut_off_state():
    assert leader.first_job_id(59_995_000, 0) == 1
    assert leader.first_job_id(leader.next_job_id(job_state(7)[:20]), 20_000) == 30_000


@pytest.fixture
def closed(tmp_path, monkeypatch):
    for name in ("FIRST_ID_CONF", "CONF", "SHUTDOWN", "PAUSED"):
        monkeypatch.setattr(partitions, name, tmp_path / name)
    partitions.CONF.write_text(
        "PartitionName=own\nInclude first-job-id.conf\nPartitionName=all Nodes=ALL\n"
    )
    partitions.FIRST_ID_CONF.write_text("FirstJobId=10005\n")
    partitions.close()


def test_after_a_takeover_dead_nodes_are_drained_before_a_partition_opens(closed, monkeypatch):
    steps = []
    monkeypatch.setattr(partitions, "sync_absent", lambda: steps.append("drain"))
    monkeypatch.setattr(partitions, "run", lambda *argv: steps.append(argv[2]))
    partitions.SHUTDOWN.touch()
    partitions.open_after_start()
    assert not steps
    partitions.SHUTDOWN.unlink()
    for _ in range(2):
        partitions.open_after_start()
    assert steps == ["drain", "PartitionName=all"]
    assert partitions.FIRST_ID_CONF.read_text() == "FirstJobId=10005\n"


def test_partitions_that_cannot_be_opened_are_tried_again(closed, monkeypatch):
    def run(program, *_):
        if program == "scontrol":
            raise Failure("no answer")
        return ""

    monkeypatch.setattr(partitions, "run", run)
    with pytest.raises(Failure):
        partitions.open_after_start()
    assert partitions.CLOSED in partitions.FIRST_ID_CONF.read_text()


@pytest.mark.parametrize(
    ("absence", "reason", "step"),
    [
        ("", "none", ""),
        ("", "cluster-os: down : Not responding", "resume"),
        ("", "cluster-os: left", "resume"),
        ("", "cluster-os: maintenance", ""),
        ("", "a broken fan", ""),
        ("down", "none", "drain"),
        ("down", "cluster-os: left", ""),
        ("down", "a broken fan", ""),
        ("left", "cluster-os: down", "drain"),
        ("revoked", "a broken fan", "delete"),
        ("asleep", "none", "mark"),
    ],
)
def test_the_leader_follows_absences_and_leaves_other_drains(absence, reason, step):
    assert leader.step_for(absence, reason) == step


@pytest.mark.parametrize(
    ("state", "reason", "wanted", "is_due"),
    [
        ("IDLE", "", "", False),
        ("IDLE", "", "shutdown", True),
        ("MIXED", "cluster-os: shutdown", "shutdown", True),
        ("IDLE+DRAIN", "cluster-os: shutdown", "shutdown", False),
        ("IDLE+DRAIN", "cluster-os: shutdown", "", True),
        ("IDLE+DRAIN", "cluster-os: /shared does not answer", "maintenance", True),
        ("IDLE+DRAIN", "cluster-os: down", "", False),
        ("IDLE+DRAIN", "cluster-os: left", "shutdown", False),
        ("DOWN", "a broken fan", "shutdown", False),
        ("IDLE+DRAIN", "a broken fan", "", False),
    ],
)
def test_a_node_changes_only_its_own_holds(state, reason, wanted, is_due):
    assert holds.is_due(node(state, reason).reason, wanted) == is_due


def test_a_command_is_repeated_for_a_new_key_or_a_moving_controller():
    assert holds.is_handover("Protocol authentication error", False)
    assert holds.is_handover("Unable to contact slurm controller", True)
    assert not holds.is_handover("Unable to contact slurm controller", False)
    assert not holds.is_handover("Node pc1 not found", True)


def test_which_nodes_are_waited_for():
    states = ["IDLE", "IDLE+POWERED_DOWN", "MIXED+POWERED_DOWN", "IDLE+POWERING_UP", "IDLE+DRAIN"]
    assert [each for each in states if holds.is_waking(node(each))] == states[2:4]


@pytest.mark.parametrize(
    ("change", "tmp_mb", "expected"),
    [
        ({}, 1000, True),
        ({}, 700, False),
        ({}, 1600, False),
        ({"NODE_CPUS": "4"}, 1000, False),
        ({"NODE_MEMORY": "6000"}, 1000, False),
        ({"NODE_GRES": ""}, 1000, False),
    ],
)
def test_a_node_registers_again_when_its_size_has_changed(change, tmp_mb, expected):
    own = {"NODE_CPUS": "8", "NODE_MEMORY": "7000", "NODE_GRES": "gpu:b:2,gpu:a:1"}
    assert registration.has_its_size(node(), own | change, tmp_mb) == expected


def test_users_with_an_unknown_or_a_former_uid_are_looked_up():
    uids = {"ann": 20001, "new": 4294967294, "tom": 20002, "ldap": 5}
    listed = "".join(f"UserName={name}({uid}) DefAccount=a\n" for name, uid in uids.items())
    assert leader.stale_users(listed, {"ann": 20001, "tom": 20003}) == ["new", "tom"]


def test_the_files_that_a_host_gets_are_a_whole_program(tmp_path):
    for name in re.findall(r"(?m)^  - ((?:lib|slurm)/\S+)", (ROLE / "vars.yml").read_text()):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROLE.parent / name, tmp_path / name)
    argv = [tmp_path / "lib/launch", tmp_path / "slurm/controller/verbs", "what"]
    ended = subprocess.run(argv, env={"NODE_NAME": "pc1"}, capture_output=True, text=True)
    assert ended.stderr == "no such verb: what\n"


def test_a_maintenance_ends_while_the_node_registers_anew_but_does_not_begin(tmp_path, monkeypatch):
    def unlisted(name):
        raise Failure(f"scontrol: Node {name} not found")

    monkeypatch.setattr(holds, "show_node", unlisted)
    for name in ("MAINTENANCE", "SHUTDOWN"):
        monkeypatch.setattr(holds, name, tmp_path / name)
    holds.sync_now("pc1", "")
    holds.MAINTENANCE.touch()
    with pytest.raises(Failure, match="not found"):
        holds.sync_now("pc1", "")
