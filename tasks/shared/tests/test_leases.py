"""When a mount may cache folders. test/lab/leases.test.ts covers the library itself."""

import os
import re
from subprocess import PIPE, Popen

import pytest

from ..controller import leases
from .views import agent_view

WAITS = {"volume": None, "folder_wait_ms": 300}
EARLIER_RELEASE = {"volume": None}


@pytest.fixture(autouse=True)
def folders(monkeypatch, tmp_path):
    for name in ("WAITS", "LEASE_UNTIL", "WAITING", "BUILD_ERROR"):
        monkeypatch.setattr(leases, name, tmp_path / name)
    monkeypatch.setattr(leases, "RUN", tmp_path)
    monkeypatch.setattr(leases, "library", lambda: tmp_path / "native.so")


def blockers(states, published):
    return [node.name for node in leases.blockers(agent_view(states, published))]


@pytest.mark.parametrize("wait_ms", [0, 299, "300", True, [300]])
def test_a_mount_that_does_not_wait_long_enough_stops_all_caching(wait_ms):
    assert blockers("up up", {1: WAITS, 2: {"folder_wait_ms": wait_ms}}) == ["n2"]


def test_an_earlier_release_stops_all_caching_also_while_it_is_down():
    published = {1: WAITS, 2: EARLIER_RELEASE, 3: EARLIER_RELEASE}
    assert blockers("up up down", published) == ["n2", "n3"]
    assert blockers("up up down", {1: WAITS}) == ["n2", "n3"]


def test_nodes_that_have_gone_or_cannot_mount_do_not_count():
    assert blockers("up left revoked up", {1: WAITS, 4: {"folder_wait_ms": None}}) == []


def test_a_node_that_is_down_counts_as_it_was_last_seen():
    assert blockers("up up", {1: WAITS, 2: WAITS}) == []
    assert blockers("up down", {1: WAITS}) == []
    assert blockers("up up", {1: WAITS, 2: EARLIER_RELEASE}) == ["n2"]
    assert blockers("up down", {1: WAITS}) == ["n2"]


def test_the_permission_expires_and_is_withdrawn(monkeypatch):
    monkeypatch.setattr("time.clock_gettime", lambda _: 1000.5)
    leases.permit(True)
    assert leases.LEASE_UNTIL.read_text() == "1120\n"
    leases.permit(False)
    assert not leases.LEASE_UNTIL.exists()


def test_only_the_running_mount_can_say_that_it_waits():
    assert leases.own_wait_ms("") == 0
    leases.WAITS.write_text("77 300\n")
    assert [leases.own_wait_ms(pid) for pid in ("77", "78", "")] == [300, 0, 300]


def test_the_controller_and_the_library_agree_on_the_wait():
    source = (leases.SOURCES / "filter.h").read_text()
    assert re.findall(r"#define WAIT_MS (\d+)", source) == [str(leases.WAIT_MS)]


def test_without_a_compiler_the_mount_has_no_library_and_status_says_why(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    assert leases.is_build_due()
    leases.build()
    assert not leases.is_build_due()
    assert leases.mount_variables(True) == ""
    assert not leases.needs_remount(True, str(os.getpid()))
    assert "could not be compiled: gcc: No such file" in leases.note(str(os.getpid()), [], False)


def test_a_mount_from_before_the_library_is_replaced_whatever_the_setting():
    leases.library().touch()
    pid = str(os.getpid())
    assert (leases.needs_remount(True, pid), leases.needs_remount(False, pid)) == (True, True)
    assert "mounted again when no job" in leases.note(pid, [], False)


def test_one_node_names_those_that_keep_the_cluster_slow():
    others = leases.blockers(agent_view("up up down", {1: WAITS, 2: EARLIER_RELEASE}))
    assert leases.note("", others, True).endswith("work on n2, n3")
    assert leases.note("", others, False).endswith("work on n3")
    assert leases.note("", [], True) == ""


@pytest.mark.parametrize(("name", "count"), [("native.so", 0), ("earlier.so", 1)])
def test_status_warns_while_the_mount_has_another_library(name: str, count: int) -> None:
    leases.library().touch()
    env = {"LD_PRELOAD": str(leases.library().with_name(name))}
    with Popen(["/bin/cat"], stdin=PIPE, stdout=PIPE, stderr=PIPE, env=env) as mount:
        assert mount.stdin and mount.stdout
        os.write(mount.stdin.fileno(), b"started\n")
        mount.stdout.readline()
        found = leases.warnings(str(mount.pid))
    assert ["SQLite" in each["what"] for each in found] == [True] * count
    assert leases.warnings("") == []
