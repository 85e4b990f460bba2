"""Which disks may be formatted, and the copy to one. test/lab/vm/upkeep.test.ts moves a brick."""

import json
import os
from pathlib import Path

import pytest
from cluster_os import fstab
from cluster_os.system import Failure, run

from ..controller import devices, disks, move

SIZE = 64 * 2**20


@pytest.fixture
def image(tmp_path):
    run("truncate", f"--size={SIZE}", tmp_path / "disk")
    return str(tmp_path / "disk")


@pytest.mark.parametrize("at", [0, SIZE // 2, SIZE - 1])
def test_data_without_a_signature_is_not_blank(image, at):
    assert devices.is_blank(image, SIZE)
    with open(image, "r+b") as file:
        os.pwrite(file.fileno(), b"x", at)
    assert not devices.is_blank(image, SIZE)


@pytest.mark.parametrize(
    ("state", "serial", "given", "refusal"),
    [
        ("has data", "S1", "", "add --erase"),
        ("has data", "S1", "S2", "does not have that serial number"),
        ("has data", "", "", "no serial number to confirm"),
        ("blank", "S1", "S2", "does not have that serial number"),
        ("in use", "S1", "S1", "it is in use"),
        ("shared", "S1", "S1", "it is the shared disk"),
    ],
)
def test_a_disk_that_is_not_blank_is_refused(state, serial, given, refusal):
    with pytest.raises(Failure, match=refusal):
        devices.check_may_format(devices.Disk("/dev/sdb", SIZE, "", serial, state), given)


def test_a_new_disk_replaces_only_its_folders_line_and_counts_as_missing(tmp_path, monkeypatch):
    monkeypatch.setattr(fstab, "FSTAB", tmp_path / "fstab")
    others = "# UUID=0 /srv/x ext4 defaults\nLABEL=root / ext4 defaults 0 1\n"
    first = move.with_entry(others, "1", Path("/srv/x"), "shared")
    fstab.FSTAB.write_text(move.with_entry(first, "2", Path("/srv/x"), "shared"))
    assert fstab.FSTAB.read_text().startswith(f"{others}UUID=2 /srv/x ext4 nofail,")
    assert {use: each.source for use, each in fstab.added().items()} == {"shared": "UUID=2"}
    assert fstab.is_disk_missing("/srv/x/brick-1") and not fstab.is_disk_missing("/srv/xy")


def test_a_folder_that_is_in_use_is_not_copied(image, tmp_path):
    with open(image), pytest.raises(Failure, match=rf"still used by .*\({os.getpid()}\)"):
        move.copy_to(image, tmp_path)
    assert devices.is_blank(image, SIZE)


def test_the_service_starts_again_only_when_the_move_has_died(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(disks, "RUN", tmp_path)
    monkeypatch.setattr(disks, "RESUME", tmp_path / "resume")
    disks.RESUME.write_text(json.dumps({"ends_maintenance": False, "hook": ["role", "touch"]}))
    with disks.locked():
        disks.undo_killed_move()
        assert not Path("start").exists()
    disks.undo_killed_move()
    assert Path("start").exists() and not disks.RESUME.exists()
