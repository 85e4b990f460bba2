"""A course's handouts, assignments and marks. The gate only checks who asks, and runs a program as
that user, so the folders' own rights hold."""

import grp
import json
import secrets
from base64 import b64encode
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from cluster_os.hand_in import TEACHERS
from cluster_os.system import Failure, Refusal, run
from cluster_os.times import shown

from . import gate_lessons
from .gate_class import groups_by_name, students
from .gate_users import Account, as_user, settings

FILES = ["python3", "-IB", str(Path(__file__).parent.with_name("course_files.py"))]
# A link into the role nbgrader, while that is on.
NBGRADER = Path("/usr/local/bin/nbgrader")
NOBODY = 65534
LIMIT_S = 1500


def answer_of(text: str) -> Any:
    if "refused" in (reply := json.loads(text)):
        raise Refusal(reply["refused"])
    return reply["answer"]


def ask(account: Account, program: list[str], request: dict[str, str]) -> Any:
    if "shared" not in settings()["roles"]:
        raise Refusal("the role shared is off")
    return answer_of(as_user(account, *program, stdin=json.dumps(request), limit_s=LIMIT_S))


def of_nbgrader(name: str) -> str:
    if not NBGRADER.exists():
        raise Refusal("nbgrader is off; the operator can run: cluster-os config enable nbgrader")
    return str(NBGRADER.resolve().with_name(name))


def start_run(teacher: Account, request: dict[str, str]) -> None:
    """In a unit of its own, as the gate's ends with this request. The program forks."""
    run(
        *("systemd-run", "--quiet", "--collect", "--service-type=forking", "--slice=user.slice"),
        f"--unit=cluster-os-course-{secrets.token_hex(6)}",
        *(f"--uid={teacher.pw_uid}", "--property=OOMScoreAdjust=500"),
        f"--property=StandardInputData={b64encode(json.dumps(request).encode()).decode()}",
        *(
            "--property=StandardInput=data",
            "--property=TimeoutStartSec=100",
            "--property=GuessMainPID=no",
        ),
        of_nbgrader("run-page"),
    )


def for_teacher(teacher: Account, request: dict[str, str]) -> Any:
    students(teacher, request["course"])
    if request["action"].partition("-")[0] in ("work", "overview", "publish", "handout"):
        return ask(teacher, FILES, request)
    if request["action"] == "assignments" and not NBGRADER.exists():
        return None
    if request["action"] == "run":
        return start_run(teacher, request)
    if request["action"] == "progress":
        return ask(teacher, [of_nbgrader("run-page")], request)
    return ask(teacher, [of_nbgrader("launch"), "--page"], request)


def standing(student: Account, course: str) -> dict[str, Any]:
    """Deadlines are in the grade book, which only the teachers' group can read."""
    request = json.dumps({"action": "standing", "course": course, "student": student.pw_name})
    teachers, members = (grp.getgrnam(each).gr_gid for each in (course + TEACHERS, course))
    rights: dict[str, Any] = {
        "user": NOBODY,
        "group": teachers,
        "extra_groups": [members],
        "cwd": "/",
        "env": {},
    }
    return dict(answer_of(run(of_nbgrader("student-page"), stdin=request, **rights)))


def course_page(student: Account, request: dict[str, str]) -> dict[str, Any]:
    course = request["course"]
    page = ask(student, FILES, request) | {"assignments": [], "lesson": ""}
    with suppress(Failure):
        page["lesson"] = gate_lessons.next_lessons().get(course, "")
    if NBGRADER.exists():
        program = [of_nbgrader("student-page")]
        page["assignments"] = ask(student, program, request | {"action": "assignments"})
    own = standing(student, course) if page["assignments"] else {}
    for each in page["assignments"]:
        each.update(own.get(each["name"], {"due_at": None}))
        each["due"] = (at := each["due_at"]) and shown(datetime.fromtimestamp(at, UTC))
    return dict(page)


def for_student(student: Account, request: dict[str, str]) -> Any:
    course, groups = request["course"], groups_by_name(student)
    if course not in groups:
        raise Refusal("You are not a member of that course.")
    if request["action"] == "overview":
        return course_page(student, request)
    if request["action"] in ("hand-in", "open"):
        return ask(student, FILES, request)
    if request["action"] in ("fetch", "submit", "feedback"):
        return ask(student, [of_nbgrader("student-page")], request)
    raise Refusal("no such request")
