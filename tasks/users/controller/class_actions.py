"""What a course's teacher may ask of the role users. The hub's gate has checked the teacher.

The messages are shown to that teacher, or to somebody who claims a seat.
"""

import grp
import re
from collections import Counter
from collections.abc import Callable
from contextlib import suppress

from cluster_os.class_changes import with_class_changes
from cluster_os.hand_in import TEACHERS
from cluster_os.page_requests import Request, confirm
from cluster_os.system import Failure
from cluster_os.view import Values

from .classes import Classes, account_of, team_group, text_of
from .reset_links import VALID_S, stored_link
from .survey import User
from .typed_person import Person, marks_of, person_in

TEAM = re.compile(r"[a-z0-9][a-z0-9_-]*")
MAX_GROUP_NAME = 32
# GlusterFS 11 passes on a process's first 86 groups or so, which fill a request's header.
MAX_GROUPS = 80
ENDS = "notebooks and SSH logins end; running jobs go on"


def label(classes: Classes, user: User) -> str:
    name = classes.person_of(user)["name"]
    return f"{name} ({user['name']})" if name else str(user["name"])


def describe(classes: Classes, course: str, _: Request) -> Values:
    students: Values = {
        user["name"]: classes.person_of(user)
        | {"is_seat": bool(classes.holder_of(user)), "is_removed": classes.is_removed(course, user)}
        for user in classes.students(course)
    }
    # The operator's list may bring a second account for somebody who has a seat.
    present = {login: marks_of(each) for login, each in students.items() if not each["is_removed"]}
    counts = Counter(mark for marks in present.values() for mark in marks)
    doubles = [
        [" ".join(mark), sorted(login for login, marks in present.items() if mark in marks)]
        for mark, count in sorted(counts.items())
        if count > 1
    ]
    return {
        "students": students,
        "free": [user["uid"] for user in classes.free_seats(course)],
        "teams": {k: [e["name"] for e in own] for k, own in classes.teams(course).items()},
        "doubles": doubles,
    }


def refuse_duplicate(
    classes: Classes, course: str, person: Person, own: str = "", is_claim: bool = False
) -> None:
    """`own`: the login whose values are corrected. Whoever claims a seat learns no name."""
    before = marks_of(classes.person_of(classes.student(course, own))) if own else set()
    for user in [*classes.students(course), *classes.teachers(course)]:
        shared = (marks_of(person) - before) & marks_of(classes.person_of(user))
        if not shared:
            continue
        what = " ".join(min(shared))
        if is_claim:
            raise Failure(
                f"The {what} already has an account in {course}. "
                "Log in, or ask your teacher for a new link"
            )
        hint = ", who was removed and can be brought back" * classes.is_removed(course, user)
        raise Failure(f"The {what} is that of {label(classes, user)}{hint}")


def offer(classes: Classes, course: str, request: Request) -> Values:
    """Changes nothing. The hub decides that the seat is this person's, and then asks to `give` it."""
    person, is_claim = person_in(request), bool(request.get("is_claim"))
    refuse_duplicate(classes, course, person, is_claim=is_claim)
    if seats := classes.free_seats(course):
        return {"uid": seats[0]["uid"], "login": seats[0]["name"], "person": person}
    ask = "Tell your teacher" if is_claim else "The operator grants more with: course add --seats"
    raise Failure(f"{course} has no free seat left. {ask}")


def give(classes: Classes, course: str, request: Request) -> None:
    """Any node may repeat it: it writes the same records, and every later one wins over them."""
    for seat in classes.free_seats(course):
        if str(seat["uid"]) == request["seat"]:
            link = stored_link(int(request["at"]) + VALID_S, request["digest"])
            holder = text_of(person_in(request))
            records = {f"{course} seat {seat['uid']}": holder, account_of(seat).key: link}
            classes.store.merge({key: [1, text, ""] for key, text in records.items()})


def correct(classes: Classes, course: str, request: Request) -> list[str]:
    user, person = classes.student(course, request["student"]), person_in(request)
    if not classes.holder_of(user) or any(map(user.get, ("comment", "email", "student_number"))):
        raise Failure(f"The operator has entered {label(classes, user)}, and can correct that")
    refuse_duplicate(classes, course, person, user["name"])
    classes.store.set(f"{course} seat {user['uid']}", text_of(person))
    return [f"{user['name']} is now {', '.join(filter(None, person.values()))}."]


def set_removed(classes: Classes, course: str, user: User, is_removed: bool) -> None:
    classes.store.set(f"{course} removal {user['uid']}", text_of({"is_removed": is_removed}))


def remove(classes: Classes, course: str, request: Request) -> list[str]:
    user = classes.student(course, request["student"])
    who = label(classes, user)
    teams = [name for name, members in classes.teams(course).items() if user in members]
    lines = [f"{who} leaves {course}{''.join(f' and the team {e}' for e in teams)}."]
    lines.append(f"They lose the course's folders and cannot hand in. Their {ENDS}.")
    if classes.holder_of(user):
        lines.append("Their seat stays used, and they cannot log in with it.")
    lines.append("Their work and marks stay, and are listed again if you bring them back.")
    confirm(request, lines)
    set_removed(classes, course, user, True)
    return [f"{who} is removed from {course}."]


def bring_back(classes: Classes, course: str, request: Request) -> list[str]:
    user = classes.student(course, request["student"])
    set_removed(classes, course, user, False)
    return [f"{label(classes, user)} is back in {course}."]


def team_named(course: str, text: str, what: str = "team") -> str:
    name, room = "-".join(text.lower().split()), MAX_GROUP_NAME - len(course) - 1
    if not TEAM.fullmatch(name) or len(name) > room or name.endswith(TEACHERS):
        raise Failure(
            f"A {what}'s name has up to {room} of a to z, digits, - and _, such as {what}1"
        )
    return name


def check_new_team(classes: Classes, course: str, name: str) -> None:
    group = team_group(course, name)
    is_taken = group["name"] in classes.names or group["name"] in classes.folders()
    with suppress(KeyError):
        is_taken |= grp.getgrnam(group["name"]).gr_gid != group["gid"]
    with suppress(KeyError):
        is_taken |= grp.getgrgid(group["gid"]).gr_name != group["name"]
    if is_taken:
        raise Failure(f"The cluster already uses the name {group['name']}. Choose another")


def check_room(classes: Classes, newcomers: list[User]) -> None:
    for user in with_class_changes(newcomers, classes.changes()):
        # With the user's own group, and the new one.
        if len(user["groups"]) + 2 > MAX_GROUPS:
            raise Failure(
                f"{user['name']} would be in more than the {MAX_GROUPS} groups that /shared "
                "allows, as each team and shared folder is one. Close a team or leave a folder first"
            )


def set_team(classes: Classes, course: str, name: str, uids: set[int], is_open: bool) -> None:
    team = {"members": sorted(uids), "is_open": is_open}
    classes.store.set(f"{course} team {name}", text_of(team))


def join(classes: Classes, course: str, request: Request) -> list[str]:
    name = team_named(course, request["team"])
    users = [classes.student(course, login) for login in request["students"].split()]
    if not users:
        raise Failure("Tick the students of the team")
    if gone := [user["name"] for user in users if classes.is_removed(course, user)]:
        raise Failure(f"{gone[0]} was removed from {course}")
    members, before = classes.teams(course).get(name), classes.records[course, "team"].get(name)
    if members is None:
        check_new_team(classes, course, name)
        check_room(classes, classes.teachers(course))
    check_room(classes, [user for user in users if user not in (members or [])])
    if members is None and before:
        confirm(request, [f"A team {name} was closed. These students get the files that it left."])
    uids = {*(before["members"] if before else []), *(user["uid"] for user in users)}
    set_team(classes, course, name, uids, True)
    return [f"The team {name} has the folder {course}.{name}-shared, from a notebook's next start."]


def members_of(classes: Classes, course: str, name: str) -> set[int]:
    if name not in classes.teams(course):
        raise Failure(f"{course} has no team {name[:64]}")
    return set(classes.records[course, "team"][name]["members"])


def leave(classes: Classes, course: str, request: Request) -> list[str]:
    name, user = request["team"], classes.student(course, request["student"])
    uids, who = members_of(classes, course, name), label(classes, user)
    confirm(request, [f"{who} loses the folder of the team {name}.", f"Their {ENDS}."])
    set_team(classes, course, name, uids - {user["uid"]}, True)
    return [f"{who} has left the team {name}."]


def close(classes: Classes, course: str, request: Request) -> list[str]:
    members_of(classes, course, name := request["team"])
    users = [*classes.teams(course)[name], *classes.teachers(course)]
    lines = [f"The folder of the team {name} closes to {', '.join(e['name'] for e in users)}."]
    lines += [f"Their {ENDS}.", "The files stay, and a new team of that name gets them."]
    confirm(request, lines)
    set_team(classes, course, name, set(), False)
    return [f"The team {name} is closed."]


ACTIONS: dict[str, Callable[[Classes, str, Request], object]] = {
    "describe": describe,
    "offer": offer,
    "give": give,
    "correct": correct,
    "remove": remove,
    "bring-back": bring_back,
    "join": join,
    "leave": leave,
    "close": close,
}
