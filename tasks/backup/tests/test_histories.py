"""For random histories: which backups are pruned, which one is restored, and what a restore replaces."""

import io
import os
import tarfile
import tempfile
from contextlib import suppress
from datetime import datetime, timedelta
from pathlib import Path

from cluster_os.system import Failure
from hypothesis import given
from hypothesis import strategies as st

from ..controller.recover import chosen
from ..controller.restic import Backup, choose
from ..controller.save import leftovers
from ..controller.settings import KEEP
from ..controller.unpack import unpack

START = datetime(2026, 1, 1)
KEEPS = st.fixed_dictionaries({name: st.sampled_from([0, 0, 1, 3, 14]) for name in KEEP})


@st.composite
def histories(draw, kinds=("complete", "incomplete", "checkpoint")):
    """The oldest first, from an hour to a year apart."""
    gaps = st.sampled_from([1, 24, 30, 24 * 7, 24 * 40, 24 * 366])
    time, backups = START, []
    for hours, kind in draw(st.lists(st.tuples(gaps, st.sampled_from(kinds)), max_size=20)):
        time += timedelta(hours=hours)
        id = f"{len(backups):08x}" * 8
        backups.append(Backup(id, time, kind == "complete", [], id, kind == "checkpoint"))
    return backups


@given(histories(), KEEPS)
def test_a_leftover_is_a_checkpoint_or_long_replaced_by_a_complete_backup(backups, keep):
    days = max(2, keep["daily"], 7 * keep["weekly"], 31 * keep["monthly"], 366 * keep["yearly"])
    pruned = leftovers(backups, keep)
    for each in backups:
        later = [e for e in backups if e.complete and e.time > each.time + timedelta(days)]
        assert (each.id in pruned) == (each.is_checkpoint or bool(later and not each.complete))


@given(histories(["complete", "incomplete"]), st.integers(0, 800))
def test_a_day_gives_the_last_backup_up_to_its_end_or_none(backups, days):
    end = START + timedelta(days + 1)
    found = None
    with suppress(Failure):
        found = choose(backups, f"{START + timedelta(days):%F}")
    assert found == max((e for e in backups if e.time < end), key=lambda e: e.time, default=None)


@given(histories(["complete", "incomplete"]))
def test_a_recovery_neither_takes_nor_passes_over_an_incomplete_backup_unasked(backups):
    found = None
    with suppress(Failure):
        found = chosen(backups, "")
    assert found == (backups[-1] if backups and backups[-1].complete else None)
    assert [chosen(backups, each.id[:8]) for each in backups] == backups
    for each in backups:
        with suppress(Failure):
            assert chosen(backups, f"{each.time:%F}").complete


CONTENTS = st.sampled_from([b"", b"draft", b"thesis" * 300, bytes(2**16) + b"end", bytes(2**17)])
FOLDERS = st.dictionaries(st.sampled_from("abcd"), CONTENTS)


def dump_of(files):
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for name, content in files.items():
            about = tarfile.TarInfo(f"home/{name}")
            about.size, about.uid, about.gid = len(content), os.getuid(), os.getgid()
            archive.addfile(about, io.BytesIO(content))
    return stream.getvalue()


@given(FOLDERS, FOLDERS, st.booleans(), st.none() | st.integers(0, 99))
def test_a_restore_replaces_a_file_only_if_asked_and_only_by_a_whole_one(
    present, saved, overwrite, cut_at_percent
):
    entry = {"type": "dir", "path": "/home", "uid": os.getuid(), "gid": os.getgid(), "mtime": 0}
    dump = dump_of(saved)
    if cut_at_percent is not None:
        dump = dump[: len(dump) * cut_at_percent // 100]
    with tempfile.TemporaryDirectory() as home:
        for name, content in present.items():
            Path(home, name).write_bytes(content)
        job = {"entry": entry, "to": home, "overwrite": overwrite, "pipes": []}
        with suppress(tarfile.ReadError):
            unpack(job, io.BytesIO(dump))
        after = {path.name: path.read_bytes() for path in Path(home).iterdir()}
    wanted = present | saved if overwrite else saved | present
    assert after == wanted or cut_at_percent is not None
    assert present.keys() <= after.keys()
    assert all(after[name] in (present.get(name), wanted[name]) for name in after)
