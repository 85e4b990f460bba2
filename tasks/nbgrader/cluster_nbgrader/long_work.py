"""The page's long work, which runs.py starts. It may end with a question, before any change."""

import json
import sys
from datetime import UTC, datetime
from functools import partial
from typing import Any

from cluster_os.page_requests import Question, Request, confirm
from cluster_os.system import Failure

from .book.history import changing
from .book.results import MARKED, NOT_HANDED_IN, NOT_MARKED, OUTDATED, Result, grouped, results_of
from .book.transaction import opened
from .command import course_app
from .grading.autograde import JobAutograde
from .grading.collect import Collect, choose, choose_latest
from .grading.released_tests import unreleased_files
from .marks.feedback import ReleaseFeedback, WriteFeedback, graded_results
from .release.publish import release
from .runs import OUTCOME


def regraded(results: list[Result], is_forced: bool) -> list[str]:
    def why(result: Result) -> str:
        if result.counts_at != result.at:
            late = " It is late." * bool(
                result.due and (result.counts_at or result.due) > result.due
            )
            return (
                f"the work of {result.receipt(result.counts_at)} replaces that of "
                f"{result.receipt(result.at)}, whose score is {result.score:g}.{late} "
                "Marks by hand have to be confirmed"
            )
        return f"graded again, as {result.why_outdated or 'you ask'}; the score may change"

    again = [e for e in results if e.state == OUTDATED or (is_forced and e.score is not None)]
    return grouped({each.login: why(each) for each in again})


def grade(app: Any, request: Request) -> list[str]:
    """With `work`, a student's login and a submission's time, it grades that alone."""
    top, name = app.coursedir, request["name"]
    student, _, stamp = request.get("work", "").partition(" ")
    with changing(top, "choice", name, student) as change:
        entry = change.book.assignment_named(name)
        if student:
            result = results_of(change.book, entry, student).get(student)
            if not result or not (found := [at for at in result.works if str(at) == stamp]):
                raise Failure("that submission has changed; choose it again")
            change.lines.append(f"{student}: the work of {result.receipt(found[0])} counts.")
            choose(change, entry, result, found[0])
        elif request["run"] == "grade-latest":
            choose_latest(change)
        results = list(results_of(change.book, entry, student).values())
        lines = change.lines[1:] + regraded(results, bool(request.get("again")))
        if files := unreleased_files(top, name):
            cure = 'To grade with your changes, cancel and press "Release again"'
            lines.append(f"You have changed {', '.join(files)} since the release. {cure}.")
        confirm(request, lines)
    Collect(coursedir=top, parent=app).collect_all(name, results, may_replace=True)
    grader = JobAutograde(coursedir=top, parent=app)
    grader.force = bool(request.get("again"))
    return grader.grade(name, [student] if student else None)


def return_feedback(app: Any, request: Request) -> list[str]:
    with opened(app.coursedir) as book:
        entry = book.assignment_named(request["name"])
        results, graded = results_of(book, entry), graded_results(book, entry)

    def outcome(result: Result) -> str:
        if result.login in graded:
            verb = "replaces the earlier one" if result.feedback else "has the hidden tests"
            return f"their feedback {verb}{', and is not final' * (result.state == NOT_MARKED)}"
        has_time = result.due and result.due > datetime.now(UTC).replace(tzinfo=None)
        state = "its copy is deleted" if result.state == MARKED else result.state
        leak = ". They still have time, and may hear of the hidden tests"
        return f"no feedback ({state}){leak * bool(has_time and result.state == NOT_HANDED_IN)}"

    confirm(request, grouped({login: outcome(each) for login, each in results.items()}))
    WriteFeedback(coursedir=app.coursedir, parent=app).start()
    return ReleaseFeedback(coursedir=app.coursedir, parent=app).start()


RUNS = {
    "release": lambda app, request: release(app, request["name"], partial(confirm, request)),
    "grade": grade,
    "grade-latest": grade,
    "feedback": return_feedback,
}


def outcome_of(request: Request) -> dict[str, object]:
    try:
        app = course_app(request["course"], request["name"])
        return {"state": "done", "summary": RUNS[request["run"]](app, request)}
    except Question as question:
        again = {key: request.get(key, "") for key in ("run", "again", "work")}
        fields = again | {"confirmed": question.token}
        return {"state": "asked", "summary": question.lines, "fields": fields}
    except (Failure, OSError) as failure:
        return {"state": "failed", "summary": [str(failure)]}


def main() -> None:
    print(OUTCOME + json.dumps(outcome_of(json.load(sys.stdin))), flush=True)
