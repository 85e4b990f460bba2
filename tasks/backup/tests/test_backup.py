import fcntl
import json
import signal
from datetime import datetime

import pytest
from cluster_os.system import Failure, run

from ..controller import restic, save
from .machine import DISK, OTHER, ROOT, SHARED, USER, Machine, by_hand, sh


def files_read() -> int:
    """By the last backup, without the three in the staging folder."""
    summary = json.loads(by_hand("snapshots", "--json"))[-1]["summary"]
    return summary["files_new"] + summary["files_changed"] - 3


def test_an_unreadable_file_is_named_and_the_rest_is_a_backup(machine: Machine) -> None:
    sh("mkdir $'a\\nb'; cd a*; for n in {1..22}; do d=$(printf %0200d 1); mkdir $d; cd $d; done")
    assert "skipped 1," in machine.ask("backup")
    assert machine.warnings() == "the last backup skipped unreadable files of nobody"
    for uid, count in [(0, 1), (USER, 1), (OTHER, 0)]:
        assert machine.ask("list", uid)[0]["complete"]
        assert len(machine.lines) == count
        assert all("a\\nb" in e and e.endswith("name too long") for e in machine.lines)
    sh("rm -r a*")
    machine.ask("backup")
    assert machine.warnings() == ""


@pytest.mark.parametrize(
    ("path", "reason", "expected"),
    [
        ("/shared/home/ann/file", "input/output error", True),
        ("/shared/home/ann/file", "transport endpoint is not connected", False),
        ("/shared/home/ann", "input/output error", False),
        ("/var/lib/a/b/c", "input/output error", False),
    ],
)
def test_a_lost_home_or_mount_is_more_than_a_skipped_file(path, reason, expected) -> None:
    assert save.is_users_file(["/shared"], path, reason) == expected


def test_a_change_of_source_rereads_no_unchanged_file(machine: Machine) -> None:
    sh("for n in {1..9}; do echo $n >$n; done")
    sh("cp -a shared same-times; cp -r shared own-times", 0, ROOT)
    for source, count in [("shared", 9), ("same-times", 0), ("own-times", 9), ("shared", 0)]:
        machine.read_from(ROOT / source)
        machine.ask("backup")
        assert files_read() == count, source
    sh("cp -p 1 was; echo x >1; touch -r was 1; rm was")
    machine.ask("backup")
    assert files_read() == 1


def test_an_interrupted_first_backup_goes_on_from_its_last_stage(machine: Machine) -> None:
    sh("for n in {1..7}; do mkdir home/u$n; echo $n >home/u$n/file; done", 0, SHARED)
    stream, fates = restic.Repository.stream, iter("x......x..")

    def power_off(self, *words, **options):
        if words[0] == "backup" and next(fates) == "x":
            raise Failure("power off")
        return stream(self, *words, **options)

    machine.patch(restic.Repository, "stream", power_off)
    for _ in range(2):
        with pytest.raises(Failure, match="power off"):
            machine.ask("backup")
        machine.restart()
    assert machine.ask("list") == []
    machine.jobs.run("check", machine.view, machine.target, machine.lines.append)
    assert "freeing" not in str(machine.lines)
    assert machine.ask("backup").startswith("backed up 10 files")
    assert files_read() <= 1
    assert len(json.loads(by_hand("snapshots", "--json"))) == 1


def test_the_disk_cannot_be_unmounted_while_it_is_in_use(machine: Machine) -> None:
    with restic.opened(machine.target), pytest.raises(Failure, match="busy"):
        run("umount", DISK)
    run("umount", DISK)


def test_months_of_backups_are_thinned_also_while_new_ones_are_incomplete(machine: Machine) -> None:
    machine.view.vars["backup_keep"] = {"daily": 4, "weekly": 3, "monthly": 3}
    kept = ["04-30", "05-31", "06-14", "06-21", "06-24", "06-25", "06-26", "06-27"]
    complete = [*kept, "01-31", "03-31", "04-15", "06-07", "06-20", "06-23"]
    for day in [*complete, "01-10", "06-28"]:
        tags = "cluster-os-v1" + ",complete" * (day in complete)
        by_hand("backup", f"--tag={tags}", f"--time=2020-{day} 02:00:00", SHARED)
    (ROOT / "fail-save").touch()
    with pytest.raises(Failure, match="incomplete"):
        machine.ask("backup")
    days = [f"{datetime.fromisoformat(each['time']):%m-%d}" for each in machine.ask("list")]
    assert days[:-1] == [*kept, "06-28"]


def test_the_check_restores_a_sample_and_verifies_the_dumps(machine: Machine) -> None:
    sh("for n in {1..30}; do echo $n >\"ü $n\"; done; echo x >'[a'")
    machine.ask("backup")
    assert machine.ask("check") == "the backups are intact"
    assert machine.lines[-1].startswith("restored 20 files")
    assert (ROOT / "verify").read_text() == "rows\n"
    good = machine.values()["protection"]["last_good"]["restore-test"]
    (ROOT / "fail-verify").touch()
    with pytest.raises(Failure):
        machine.ask("check")
    assert machine.warnings() == "the last restore-test has failed: data on node1: cannot verify"
    assert machine.values()["protection"]["last_good"]["restore-test"] == good


def test_a_backup_that_makes_no_progress_fails_and_the_next_works(machine: Machine) -> None:
    (SHARED / "held").write_text("x")
    machine.patch("tasks.backup.controller.store.STALL_S", 1)
    with (SHARED / "held").open("r+") as file, pytest.raises(Failure, match="no progress"):
        # restic's open waits for the lease. This signal is ignored by default.
        fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        machine.ask("backup")
    machine.patch("tasks.backup.controller.store.STALL_S", 3600)
    assert machine.ask("backup").endswith("were new")


def test_a_full_target_is_named_and_is_no_skipped_file(machine: Machine) -> None:
    machine.patch("tasks.backup.controller.store.STALL_S", 30)
    run("mount", "-o", "remount,size=5m", DISK)
    sh("head -c 30M /dev/urandom >large")
    with pytest.raises(Failure, match="the target is full"):
        machine.ask("backup")
    sh("rm large")
    assert machine.ask("backup").endswith("were new")
