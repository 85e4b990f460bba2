"""A course's folder `common`, used by real processes of two students and a teacher."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from cluster_os.system import Failure

from ..controller.course_common import protect, take_over

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="it acts as several users")
LISE, OTTO, ADA, STRANGER, MEMBERS, TEACHERS = range(43210, 43216)
FILL = "mkdir -p top/deep; echo 1 | tee note top/deep/note"
HARM = ["rm note", "mv top x", "echo >>note", "echo >>top/deep/note", "rm top/deep/note"]


@pytest.fixture
def common():
    """As a group without teachers has it, and as earlier releases made it for a course."""
    course = Path(tempfile.mkdtemp())
    (course / "common").mkdir()
    for path, mode in ((course, 0o750), (course / "common", 0o2770)):
        os.chown(path, 0, MEMBERS)
        path.chmod(mode)
    yield course / "common"
    shutil.rmtree(course)


def can(uid, common, script):
    groups = [MEMBERS] * (uid != STRANGER) + [TEACHERS] * (uid == ADA)
    rights = {"user": uid, "group": uid, "extra_groups": groups, "umask": 0o002}
    command = ["sh", "-ec", f"cd {common}; {script}"]
    return subprocess.run(command, capture_output=True, **rights).returncode == 0


@pytest.mark.parametrize("is_earlier", [False, True])
def test_classmates_read_a_file_and_only_its_owner_and_the_teachers_change_it(common, is_earlier):
    assert not is_earlier or can(LISE, common, f"umask 007; {FILL}")
    protect(common, MEMBERS, TEACHERS)
    assert is_earlier or can(LISE, common, FILL)
    assert [each for each in HARM if can(OTTO, common, each)] == []
    assert can(OTTO, common, "cat note top/deep/note; touch own; rm own")
    assert not can(STRANGER, common, "cat note")
    assert can(LISE, common, "echo 2 >>note; touch top/deep/more")
    assert can(ADA, common, "echo 3 >>top/deep/more; rm -r top/deep")


def test_an_earlier_folder_with_files_of_several_students_stays_open_to_all(common):
    assert can(LISE, common, "mkdir team; install -m 600 /dev/null team/private")
    assert can(OTTO, common, "touch team/otto")
    protect(common, MEMBERS, TEACHERS)
    assert not can(LISE, common, "rm team/otto") and not can(OTTO, common, "cat team/private")
    assert can(OTTO, common, "touch team/more") and can(LISE, common, "rm team/private")


def test_a_teacher_takes_over_whatever_a_student_has_closed(common):
    protect(common, MEMBERS, TEACHERS)
    assert can(
        LISE, common, f"{FILL}; cp -r top two; chgrp -R {LISE} top two; chmod -R go= top two"
    )
    for inside in ("note", "top", "two/deep"):
        take_over(common, inside, ADA, [LISE, OTTO])
    assert can(ADA, common, "echo 2 >>note; rm -r note top two/deep")


def test_taking_over_gives_nothing_outside_the_folder_or_of_a_stranger(common):
    protect(common, MEMBERS, TEACHERS)
    (outside := common.with_name("outside")).touch()
    os.chown(outside, LISE, LISE)
    assert can(LISE, common, "mkdir top; ln -s ../.. top/up; touch top/moved")
    os.chown(common / "top/moved", STRANGER, STRANGER)
    take_over(common, "top", ADA, [LISE])
    for inside in ("top/up/outside", "../outside", "", "/etc", "missing"):
        with pytest.raises(Failure):
            take_over(common, inside, ADA, [LISE])
    assert (outside.stat().st_uid, (common / "top/moved").stat().st_uid) == (LISE, STRANGER)
