"""Regular work on the users' files: the trash, the courses' `common`, and the times of handed-in work."""

import os
import pwd
from collections.abc import Iterator
from pathlib import Path

from cluster_os import hand_in, submissions, work_times
from cluster_os.background import Background
from cluster_os.system import Failure, log, run

from . import course_common, group_folders, homes, trash, units
from .acting import acting_as
from .space import NOTICES, RECOUNT_S
from .submission_server import ensure_folder
from .system import NAME, PROGRAM
from .view import View

EVERY_S = 3600
NOBODY = 65534


def courses(view: View) -> Iterator[tuple[str, int, int]]:
    """With the gids of members and teachers. Not those whose folder the site has made."""
    for name, (members, teachers) in group_folders.wanted(view).items():
        folder = hand_in.GROUPS / name
        if teachers and folder.is_dir() and group_folders.claim(folder, 0o750):
            yield name, members, teachers


def record_student(course: str, student: pwd.struct_passwd, members: int, teachers: int) -> None:
    theirs = submissions.folder_for(course, student)
    records = work_times.records_in(theirs)
    # It has to see the work as the teachers do.
    with acting_as(NOBODY, teachers, [members]):
        folder = hand_in.folder_of(course, student.pw_name)
        now = work_times.present(folder, student.pw_uid, records)
    if set(now) - set(records):
        ensure_folder(theirs.parent, teachers, 0o750)
        ensure_folder(theirs, 0, 0o755)
        work_times.store(theirs, records, now)


def record_times(view: View) -> None:
    """Before each backup, which then has the records of all the work in it."""
    for course, members, teachers in courses(view):
        for student in hand_in.students_of(course):
            try:
                record_student(course, student, members, teachers)
            except (Failure, OSError) as error:
                log(f"the times of {student.pw_name}'s work in {course} are not recorded: {error}")


def local_homes() -> list[Path]:
    found = (Path(each.pw_dir) for each in homes.managed_accounts().values())
    return [each for each in found if each.parent != homes.HOMES]


def work(view: View, chores: list[str]) -> bool:
    """In a process of its own, which changes its uid. Returns whether space is short."""
    folders = local_homes() if "local-trash" in chores else []
    folders += homes.HOMES.glob("*") if "trash" in chores else []
    is_short = trash.expire(folders, os.listdir(NOTICES) if NOTICES.exists() else ())
    if "courses" in chores:
        # A restore may have brought back the modes of an earlier release.
        for course, members, teachers in courses(view):
            course_common.protect(hand_in.GROUPS / course / "common", members, teachers)
    return is_short


def start(*chores: str) -> bool:
    try:
        return run(PROGRAM, "upkeep", *chores, timeout=None).endswith("short\n")
    except Failure as error:
        log(f"the upkeep has failed: {error}")
        return False


class Upkeep:
    def __init__(self) -> None:
        self._trash, self._courses = Background[bool](), Background[bool]()

    def update(self, view: View, is_low: bool) -> None:
        """The first node sees to the shared files, and so does a server that is short of space."""
        if NAME != "shared" or not units.is_mounted():
            return
        up = (each for each in view.nodes if view.is_up(each))
        is_first = next((e for e in up if view.nfs or view.report(e).server), "") == view.address
        chores = ["trash"] * (is_first or is_low) + ["local-trash"] * bool(local_homes())
        if chores:
            every_s = RECOUNT_S if is_low or self._trash.result else EVERY_S
            pressure = is_low, [name for name in view.nodes if view.report(name).full]
            inputs = chores, pressure, sorted(NOTICES.glob("*"))
            self._trash.run_if_due(lambda: start(*chores), every_s, inputs)
        if is_first and any(name.endswith(hand_in.TEACHERS) for name in view.groups):
            self._courses.run_if_due(lambda: start("courses"), EVERY_S)
