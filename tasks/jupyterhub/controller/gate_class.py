"""What a course's teacher may see of its students, and do for them."""

import grp
import os
import pwd
import shutil
import subprocess
import syslog
from typing import Any

from cluster_os.hand_in import TEACHERS, students_of
from cluster_os.system import Refusal

from .gate_users import Account, account_of, ask_users, groups_of, settings

# Each is an ordinary group on a node that lacks its program, and gives root on another.
ROOT_GROUPS = {"sudo", "wheel", "admin", "docker", "lxd", "incus-admin", "libvirt"}
DEVICE_GROUPS = {"users", "audio", "video", "render", "dialout", "plugdev"}
LOGGED_FIELDS = ("action", "course", "student", "students", "team")
SEAT_FIELDS = ("name", "email", "number", "is_claim", "seat", "at", "digest")
CLASS_FIELDS = (*LOGGED_FIELDS, *SEAT_FIELDS, "confirmed")


def groups_by_name(account: Account) -> dict[str, int]:
    gids = os.getgrouplist(account.pw_name, account.pw_gid)
    return {grp.getgrgid(gid).gr_name: gid for gid in gids}


def students(teacher: Account, course: str) -> list[Account]:
    if not {course, course + TEACHERS} <= groups_by_name(teacher).keys():
        raise Refusal("You are not a teacher of that course.")
    uids = settings()["users"]
    return [each for each in students_of(course) if uids.get(each.pw_name) == each.pw_uid]


def has_sudo_rule(name: str) -> bool:
    if not shutil.which("sudo"):
        return False
    listed = subprocess.run(
        ["sudo", "-nlU", name], env={"PATH": os.defpath}, capture_output=True, check=False
    )
    return b"is not allowed to run sudo" not in listed.stdout


def privilege_of(account: Account) -> str:
    """Empty for an ordinary student. Whoever has a link can take the account."""
    groups, ordinary = groups_by_name(account), groups_of(account)
    if any(name.endswith(TEACHERS) for name in groups):
        return "is a teacher"
    if account.pw_name in settings()["hub"]["admins"]:
        return "is an admin"
    for name, gid in groups.items():
        if name in ROOT_GROUPS or (gid not in ordinary and name not in DEVICE_GROUPS):
            return f"is in the system's group {name}"
    return "may use sudo" if has_sudo_rule(account.pw_name) else ""


def other_course(teacher: Account, student: Account) -> str:
    """Empty if the teacher teaches all of the student's courses."""
    names, own = {each.gr_name for each in grp.getgrall()}, groups_by_name(teacher).keys()
    for name in sorted(groups_by_name(student)):
        if name + TEACHERS in names and not {name, name + TEACHERS} <= own:
            return f"is also in {name}, which you do not teach"
    return ""


def roster(teacher: Account, course: str) -> list[dict[str, str]]:
    accounts, states = students(teacher, course), ask_users("states", {})
    return [
        {"login": each.pw_name, "name": each.pw_gecos, "password": states.get(each.pw_name, "")}
        for each in accounts
    ]


def new_link(teacher: Account, student: str, is_hub_admin: bool) -> Any:
    account = pwd.getpwnam(student)
    privilege = "is an admin" if is_hub_admin else privilege_of(account)
    if why := privilege or other_course(teacher, account):
        raise Refusal(f"{student} {why}. Only the operator can make that link.")
    return ask_users("reset", {"user": student}, "user")


def log(outcome: str, **values: str) -> None:
    syslog.openlog("cluster-os-class", facility=syslog.LOG_AUTHPRIV)
    words = " ".join(f"{key}={value[:200]!a}" for key, value in values.items())
    # The unit discards lower levels.
    syslog.syslog(syslog.LOG_WARNING, f"{outcome}: {words}")


def change(teacher: Account, request: dict[str, str]) -> Any:
    """Passes a request about seats, teams or a removal on to the role users."""
    outcome = "refused"
    try:
        students(teacher, request["course"])
        answer = ask_users("class", request, *(key for key in CLASS_FIELDS if key in request))
        outcome = "" if isinstance(answer, dict) else "allowed"
        return answer
    finally:
        # A description, an offer and a question change nothing.
        if outcome:
            named = {key: str(request[key]) for key in LOGGED_FIELDS if key in request}
            log(outcome, teacher=teacher.pw_name, **named)


def act(request: dict[str, Any]) -> object:
    """Makes a link, or permits the hub to stop the student's notebooks. Refusals are logged too."""
    action, teacher, course, student = (
        str(request[key])[:64] for key in ("action", "user", "course", "student")
    )
    outcome = "refused"
    try:
        account = account_of(teacher)
        if student not in [each.pw_name for each in students(account, course)]:
            raise Refusal(f"{student} is not a student of {course}.")
        answer = new_link(account, student, request["is_admin"]) if action == "link" else None
        outcome = "allowed"
        return answer
    finally:
        log(outcome, action=action, teacher=teacher, course=course, student=student)
