import json
import os
import shlex

import pytest
from cluster_os.system import Failure, run, write_file

from ..controller.settings import MANIFEST, STAGING
from .machine import DISK, HOME, OTHER, ROLE, ROOT, SHARED, USER, Machine, by_hand, new_disk, sh

# The system's Python, as users may not reach the one that runs the tests.
ODD = f"/usr/bin/python3 -Ic {shlex.quote((ROLE / 'tests/odd_files.py').read_text())}"
HASHES = "find . -type f -exec sha256sum {} + -printf '%p %m %U\\n' -o -type l -print | sort"


@pytest.mark.parametrize("way", ["restore", "recover"])
def test_odd_files_come_back_and_a_sparse_one_larger_than_the_disk(machine: Machine, way) -> None:
    sh(f"mkdir odd; cd odd; {ODD}")
    before = sh(HASHES)
    machine.ask("backup")
    sh("rm -r odd", 0)
    if way == "restore":
        machine.ask("restore", USER, path=HOME / "odd")
    else:
        assert not machine.ask("load")
    assert sh(HASHES) == before and (HOME / "odd/old").stat().st_mtime == 1
    assert (HOME / "odd/sparse").stat().st_blocks * 512 < 2 * 2**20


@pytest.mark.parametrize("marked", ["-rf", "closed/0", "many"])
def test_a_folder_comes_back_whole_if_an_attribute_has_an_equals_sign(
    machine: Machine, marked: str
) -> None:
    sh(f"mkdir odd; cd odd; {ODD}; mkfifo many/pipe; head -c 3M /dev/urandom >random")
    sh(f"cd odd; rm sparse; truncate -s 9M sparse; install -m 600 -o {OTHER} acl private", 0)
    os.setxattr(HOME / "odd" / marked, "user.a=b", b"c")
    sh("find odd -exec touch -hd @7 {} +", 0)
    state = f"{HASHES}; find odd ! -type l,p,s -printf '%p %m %T@\\n' -o -type l -printf '%l\\n'"
    before = sh(f"{{ {state}; }} | sort", 0)
    count = len(sh("find odd -type f,l -printf x", 0))
    machine.ask("backup")
    sh("rm -r odd", 0)
    result = machine.ask("restore", path=HOME / "odd")
    assert (result["restored"], result["kept"]) == (count, 0)
    assert sh(f"{{ {state}; }} | sort", 0) == before
    with pytest.raises(Failure, match="skipped 1$"):
        machine.ask("restore", USER, path=HOME / "odd", to=HOME / "copy")
    assert (HOME / "copy/sparse").exists() and not (HOME / "copy/private").exists()


def test_a_repeated_recovery_keeps_whole_files_and_the_holes_of_others(machine: Machine) -> None:
    sh("truncate -s 60M sparse; echo end >>sparse; head -c 25M /dev/urandom >large")
    before, inode = sh(HASHES), (HOME / "large").stat().st_ino
    machine.ask("backup")
    sh("truncate -s -4 sparse; truncate -s +4 sparse; touch -d tomorrow sparse")
    machine.ask("load")
    assert (sh(HASHES), (HOME / "large").stat().st_ino) == (before, inode)
    assert (HOME / "sparse").stat().st_blocks * 512 < 2 * 2**20


@pytest.mark.parametrize("limit", ["size=1m", "nr_inodes=12"])
def test_nothing_is_restored_where_it_does_not_fit(machine: Machine, limit: str) -> None:
    sh("for n in {1..16}; do head -c 128K /dev/urandom >$n; done")
    machine.ask("backup")
    new_disk(SHARED, limit)
    run("install", "-d", "-o", str(USER), HOME)
    for ask, uid in [("restore", USER), ("load", 0)]:
        with pytest.raises(Failure, match="needs 2.0 MiB and 16 inodes"):
            machine.ask(ask, uid, path=HOME)
    assert not any(HOME.iterdir())


def test_a_file_that_cannot_be_written_is_named_and_the_rest_is_restored(machine: Machine) -> None:
    sh("echo a >$'a\\n{'; echo z >z")
    machine.ask("backup")
    sh("rm *; mkdir -p $'a\\n{/inside'")
    with pytest.raises(Failure, match="restored 1 files .* skipped 1"):
        machine.ask("restore", USER, path=HOME, overwrite=True)
    assert f"skipped {HOME}/a\\n{{: " in machine.lines[-1]
    sh("rm z")
    assert machine.ask("load") == 1
    assert f"skipped {HOME}/a\\n{{: " in machine.lines[-1]
    assert sh("cat z") == "z\n" and (ROOT / "load").exists()


def test_lost_data_fails_a_recovery_after_the_databases_are_loaded(machine: Machine) -> None:
    sh("head -c 1M /dev/urandom >file")
    machine.ask("backup")
    pack = max(DISK.glob("backup/data/*/*"), key=lambda each: each.stat().st_size)
    with pack.open("r+b") as file:
        file.seek(2**19)
        file.write(b"damage")
    sh("rm file")
    with pytest.raises(Failure, match="repeat the recovery"):
        machine.ask("load")
    assert (ROOT / "load").exists()
    with pytest.raises(Failure, match="cannot restore"):
        machine.jobs.run("restore-test", machine.view, machine.target, None)


def test_a_recovery_does_not_pass_over_a_newer_backup_in_silence(machine: Machine) -> None:
    machine.ask("backup")
    (ROOT / "fail-save").touch()
    with pytest.raises(Failure):
        machine.ask("backup")
    old, new = (each["id"] for each in machine.ask("list"))
    with pytest.raises(Failure, match=f"{new} .* incomplete.* {old} "):
        machine.ask("prepare")
    for at, note in [(old, f"newer backups, up to {new}"), (new, "cannot save")]:
        assert machine.ask("prepare", at=at)["id"].startswith(at)
        assert note in str(machine.lines)


def test_a_backup_of_an_earlier_release_is_checked_and_recovered(machine: Machine) -> None:
    sh("echo old >file")
    write_file(MANIFEST, json.dumps({"folders": [str(SHARED)], "artifacts": f"{ROOT}/artifacts"}))
    write_file(STAGING / "config.yml", "roles: {}")
    by_hand("backup", "--host=cluster-os", "--tag=cluster-os-v1,complete", SHARED, STAGING)
    sh("rm file")
    machine.ask("check")
    machine.ask("load", at=machine.ask("prepare")["id"])
    assert sh("cat file") == "old\n"


def test_a_user_gets_no_file_that_they_could_not_read(machine: Machine) -> None:
    sh(
        f"""mkdir -p got/closed/in; cd got; echo x | tee private public group closed/in/file own
        chown -R {OTHER}:{OTHER} *; chown {USER} . own; chgrp {USER} group
        chmod 700 private closed; chmod 640 group; chmod 0 own""",
        0,
    )
    machine.ask("backup")
    for ask, path in [("restore", "private"), ("restore", "closed/in/file"), ("list", "closed")]:
        with pytest.raises(Failure, match="no permission|not in the backup"):
            machine.ask(ask, USER, path=HOME / "got" / path, to=HOME / "copy")
    with pytest.raises(Failure, match="skipped 2"):
        machine.ask("restore", USER, path=HOME / "got", to=HOME / "copy")
    assert sh("ls copy").split() == ["group", "own", "public"]
    assert machine.ask("restore", USER, path=HOME / "got/public", to=HOME)["restored"] == 1
    assert [each["name"] for each in machine.ask("list", USER, path=HOME)] == ["got"]
    assert machine.ask("restore", path=HOME / "got", to=HOME / "all")["restored"] == 5


def test_the_list_of_a_large_folder_is_cut_and_says_so(machine: Machine) -> None:
    sh("touch a b c d")
    machine.ask("backup")
    machine.patch("tasks.backup.controller.restore.MAX_LISTED", 2)
    assert [each["name"] for each in machine.ask("list", USER, path=HOME)] == ["a", "b"]
    assert "only the first 2 entries" in machine.lines[-1]
