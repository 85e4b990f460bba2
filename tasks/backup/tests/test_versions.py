import os
import time

import pytest
from cluster_os.system import Failure

from ..controller.versions import files, keeper, store
from .machine import HOME, OTHER, SHARED, USER, sh
from .versions import COURSE, MIB, TEACHERS

PHYSICS = SHARED / "groups/physics"


def test_the_page_shows_what_became_of_each_file_and_brings_one_back(room):
    sh("mkdir -p lab .cache .local/share/Trash Trash; touch -d yesterday lab/a '[x]*' same edited")
    first = room.make()
    sh("rm -r lab '[x]*'; echo new >edited; touch later")
    assert list(room.states().items()) == [
        *[("[x]*", "deleted"), ("edited", "changed"), ("lab", "deleted")],
        *[("Trash", "exists"), ("same", "same"), (".local", "exists")],
    ]
    assert room.states(path=".local/share") == {}
    room.make()
    assert "lab" not in room.states() and room.states(at=first, path="lab") == {"a": "deleted"}
    # Without a time, a restore takes the last version that has the file.
    assert room.ask("restore", USER, path=HOME / "[x]*")["restored"] == 1
    with pytest.raises(Failure, match="exists"):
        room.ask("restore", USER, path=HOME / "edited", at=first)
    room.ask("start", 0, versions=True, path=HOME / "lab", at=first, **{"for": USER})
    while "progress" in (outcome := room.ask("page", USER, versions=True)["restore"]):
        time.sleep(0.05)
    assert outcome["done"]["restored"] == 1 and (HOME / "lab/a").stat().st_uid == USER
    assert sh("cat edited") == "new\n"


def test_nobody_gets_what_they_could_not_read_then(room):
    sh(
        f"""mkdir -p {PHYSICS}; cd {PHYSICS}; chgrp {COURSE} .; chmod 750 .
        install -d -m 2770 -g {TEACHERS} teachers; echo 42 >teachers/solution
        install -d -m 755 handouts; echo read >handouts/sheet""",
        0,
    )
    sh("echo mine >diary")
    room.groups["physics"][1].extend(["nobody", "daemon"])
    before = room.make()
    for path in (HOME, HOME / "diary", SHARED / "home", PHYSICS / "handouts", "../nobody"):
        with pytest.raises(Failure, match="is not in your home"):
            room.states(OTHER, path=path, **{"for": USER})
    for ask in ("backup", "purge"):
        with pytest.raises(Failure, match="only the operator"):
            room.ask(ask, OTHER, versions=True)
    room.groups["physics-teachers"][1].append("daemon")
    after = room.make()
    solution = {"path": PHYSICS / "teachers/solution", "to": SHARED / "home/daemon/copy"}
    with pytest.raises(Failure, match="is not in the version"):
        room.ask("restore", OTHER, at=before, **solution)
    with pytest.raises(Failure, match="restored 1 files .* skipped 1"):
        room.ask("restore", OTHER, at=before, path=PHYSICS, to=SHARED / "home/daemon/all")
    assert room.ask("restore", OTHER, at=after, **solution)["restored"] == 1
    room.groups["physics-teachers"][1].clear()
    with pytest.raises(Failure, match="is not in your home"):
        room.ask("list", OTHER, at=after, path=PHYSICS / "teachers")


@pytest.mark.parametrize("can_rewrite", [True, False])
def test_a_purge_deletes_the_data_and_a_namesake_sees_none_of_it(room, can_rewrite):
    sh("head -c 1M /dev/urandom >old")
    sh("touch kept", OTHER, HOME.with_name("daemon"))
    first = room.make()
    room.accounts = {4000: "nobody", OTHER: "daemon"}
    sh(f"mv nobody nobody@{USER}; install -d -o 4000 nobody; touch nobody/new", 0, HOME.parent)
    with pytest.raises(Failure, match="is not in the version"):
        room.states(4000, at=first)
    room.make()
    assert room.ask("purge", versions=True) == 0 and room.keeper.store.held > MIB
    sh(f"rm -r nobody@{USER}", 0, HOME.parent)
    if not can_rewrite:
        read = (repository := room.keeper.store.repository).read
        room.patch(repository, "read", lambda *words: "" if words == ("help",) else read(*words))
    assert room.ask("purge", versions=True) and room.keeper.store.held < MIB / 4
    room.restart()
    assert len(room.ask("list")) == 2 * can_rewrite
    if can_rewrite:
        assert room.states(4000) == {"new": "same"}
        assert room.states(OTHER, at=room.ask("list")[0]["id"]) == {"kept": "same"}


def test_the_versions_shrink_before_live_files_meet_the_reserve(room):
    room.make()
    sh("echo draft >essay; head -c 8M /dev/urandom >data")
    room.make()
    sh("head -c 8M /dev/urandom >data; rm essay")
    room.make()
    assert room.keeper.store.held > 16 * MIB and "without caches;" in room.values()["status"]
    stored = 8
    while os.statvfs(SHARED).f_bfree * 4096 > 16 * MIB:
        sh(f"head -c 4M /dev/urandom >fill-{(stored := stored + 4)}")
        room.step()
    # 100 MiB, less the reserve, the minimum of 2 MiB, and the last step.
    assert stored >= 100 - 12 - 2 - 4 and room.keeper.store.held < 2 * MIB
    assert room.ask("restore", USER, path=HOME / "essay")["restored"] == 1
    room.make()
    assert "without caches, installed packages, files over 2.0 MiB" in room.values()["status"]


def test_a_pass_that_outgrows_the_cap_drops_older_versions_and_ends(room):
    room.vars["backup_versions_share"] = 10
    room.patch(keeper, "WATCH_S", 0)
    for _ in range(3):
        sh("head -c 4M /dev/urandom >data")
        room.make()
        assert room.keeper.store.measure() <= 10 * MIB
    assert room.states() == {"data": "same"}
    room.vars["backup_versions_share"] = 0
    assert room.step()["status"].startswith("no backup outside") and not any(SHARED.glob("own/*"))


def test_a_version_is_made_soon_after_a_start_and_then_each_hour(room):
    counts = []
    for hours in (0, 0.05, 0.5, 0.6):
        room.step(hours)
        counts.append(len(room.keeper.store.versions))
    assert counts == [0, 1, 1, 2]
    room.machine.pass_hours(23)
    room.restart()
    values = room.step(0.05)
    assert len(room.keeper.store.versions) == 3 and not values["protection"]["warnings"]
    assert values["status"].startswith("versions back to 2") and "backup setup" in values["status"]


def test_another_node_takes_over_and_says_what_is_out_of_reach(room):
    now = int(time.time())
    room.add_node("node2", has_copy=1, since=now - 9000, oldest=now - 9000, newest=now - 4000)
    assert room.step(0.05)["status"] == "" and not room.keeper.store.since
    room.set_state("node2", "down")
    (warning,) = room.step(0.05)["protection"]["warnings"]
    assert "are on node2, which is down; new ones go to node1" in warning["what"]
    assert len(room.ask("list")) == 1
    del room.others["node2"]
    assert "were lost with node2" in room.values()["status"]
    assert "node2" not in room.step(15 * 24)["status"]


def test_a_pass_that_was_cut_off_leaves_nothing_in_the_way(room):
    room.make()
    record = (store.LINK / "record.json").read_text()
    room.make()
    (store.LINK / "record.json").write_text(record)
    (store.LINK / "restic/data/00-tmp-1").write_text("half")
    room.restart()
    room.make()
    assert len(room.ask("list")) == len(list(store.LINK.glob("restic/snapshots/*"))) == 2
    assert not any(store.LINK.glob("restic/data/*-tmp-*"))


def test_the_scan_counts_what_restic_would_read(room):
    sh(
        """mkdir -p .cache v/lib/site-packages/a .local/share/Trash $'odd\\n\\xff'
        for each in .cache v/lib/site-packages/a .local/share/Trash odd*; do
          truncate -s 5G "$each/file"; done"""
    )
    sizes = files.scan(str(SHARED), ["own"], lambda _: None)
    large = {key: size >> 30 for key, size in sizes.items() if size > MIB}
    assert large == {("home/nobody", True, 33): 5, ("home/nobody", False, 33): 5}
