"""The trash: the notebook's program fills it as a user, and the controller empties it."""

import os
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

import pytest

from ..controller import trash

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="it mounts a disk, and acts as a user")
NOTEBOOK = Path(__file__).parents[2] / "jupyterhub/notebook"
UID, MIB, DAY_S = 43210, 2**20, 86400


@pytest.fixture
def home():
    """On a disk of 20 MiB."""
    top = Path(tempfile.mkdtemp())
    top.chmod(0o755)
    shutil.copytree(NOTEBOOK, top / "notebook")
    (disk := top / "disk").mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=20M,mode=755", "none", disk], check=True)
    (disk / "lise").mkdir()
    os.chown(disk / "lise", UID, UID)
    yield disk / "lise"
    subprocess.run(["umount", disk], check=True)
    shutil.rmtree(top)


def sh(home, script):
    """`trash` is the program that VS Code runs."""
    define = f'trash() {{ /usr/bin/python3 -B {home.parents[1]}/notebook/cluster_trash.py "$@"; }}'
    options = {"user": UID, "group": UID, "extra_groups": [], "cwd": home, "env": {"HOME": home}}
    return subprocess.check_output(["sh", "-ec", f"{define}\n{script}"], text=True, **options)


def age(home, name, seconds):
    at = time.time() - seconds
    os.utime(home / trash.TRASH / f"info/{name}.trashinfo", (at, at))


def in_trash(home):
    return sorted(os.listdir(home / "Trash"))


def test_files_of_one_name_return_to_their_places_and_overwrite_nothing(home):
    sh(home, "mkdir 'a %41'; echo 1 >'a %41/ü.py'; echo 2 >ü.py; ln -s nowhere .link")
    sh(home, "for f in 'a %41/ü.py' ü.py .link; do trash delete \"$PWD/$f\"; done")
    assert in_trash(home) == ["link", "ü (2).py", "ü.py"]
    sh(home, 'rmdir a*; echo 3 >ü.py; for f in Trash/*; do trash restore "$f"; done')
    assert (
        sh(home, "cat 'a %41/ü.py' 'ü (restored).py' ü.py; readlink .link") == "1\n2\n3\nnowhere\n"
    )
    assert in_trash(home) == os.listdir(home / trash.TRASH / "info") == []


def test_a_file_of_another_disk_goes_to_the_trash_and_back(home):
    os.chown(scratch := Path(tempfile.mkdtemp(dir=home.parents[1])), UID, UID)
    sh(home, f"mkdir {scratch}/d; echo 1 >{scratch}/d/f; trash delete {scratch}/d")
    assert (os.listdir(scratch), in_trash(home)) == ([], ["d"])
    sh(home, "trash restore Trash/d/f")
    assert (scratch / "d/f").read_text() == "1\n"


def test_deleting_in_the_trash_is_for_good_and_deleting_the_trash_empties_it(home):
    sh(home, "mkdir -p d/e; touch a d/e/f; chmod 500 d/e; trash delete ~/a; trash delete ~/d")
    sh(home, "trash delete ~/Trash/a")
    assert in_trash(home) == ["d"]
    sh(home, "trash delete ~/Trash")
    assert in_trash(home) == []


def test_a_folder_of_the_user_with_the_name_trash_is_no_trash(home):
    sh(home, "mkdir Trash; touch Trash/thesis Trash/a; trash delete ~/Trash/a")
    age(home, "a", 15 * DAY_S)
    assert os.listdir(home / "Trash (deleted files)") == ["a"]
    trash.expire([home])
    assert in_trash(home) == ["thesis"]


def test_on_a_full_disk_deleting_frees_the_space(home):
    sh(home, "cat /dev/zero >big 2>/dev/null || trash delete ~/big; head -c 15M /dev/zero >next")
    assert not (home / "big").exists() and in_trash(home) == []


def test_a_file_expires_after_14_days_and_a_link_leads_root_nowhere(home):
    (outside := home.with_name("outside")).mkdir()
    (outside / "kept").touch()
    sh(home, f"mkdir -p old/e; touch old/e/f new; chmod 500 old/e; ln -s {outside} link")
    sh(home, "for f in old new link; do trash delete ~/$f; done; touch Trash/by-hand")
    for name, days in {"old": 14.1, "link": 14.1, "new": 13.9}.items():
        age(home, name, days * DAY_S)
    assert not trash.expire([home])
    assert in_trash(home) == ["by-hand", "new"]
    sh(home, f"cd {trash.TRASH}; rm -r files; ln -s {outside} files; touch info/kept.trashinfo")
    age(home, "kept", 15 * DAY_S)
    trash.expire([home])
    assert os.listdir(outside) == ["kept"]


def test_when_space_is_short_the_oldest_go_first_and_the_last_hour_last(home):
    sh(home, "for f in a b c; do head -c 1M /dev/zero >$f; trash delete ~/$f; done")
    age(home, "a", 3 * DAY_S)
    age(home, "b", 2 * DAY_S)
    for live_mib, left in ((14, "abc"), (15.5, "bc"), (17.5, "c"), (18.5, "")):
        (home / "live").write_bytes(bytes(int(live_mib * MIB)))
        trash.expire([home])
        assert in_trash(home) == list(left)


def test_a_home_above_its_limit_keeps_only_the_last_hour(home):
    sh(home, "touch a b; trash delete ~/a; trash delete ~/b")
    age(home, "a", 3700)
    assert trash.expire([home], ["lise"])
    assert in_trash(home) == ["b"]
