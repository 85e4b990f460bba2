"""Random actions of a teacher and a class, on the weekend when the clocks go back. After each, the
page equals a simple model, and the downloads equal the page."""

import os
from contextlib import ExitStack
from copy import deepcopy
from dataclasses import dataclass, field
from datetime import UTC, datetime, time, timedelta
from zoneinfo import ZoneInfo

from hypothesis import Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from .course import STUDENTS, cells, new_course

START = datetime(2027, 10, 30, 21, 40)
logins = st.sampled_from(STUDENTS)
# 02:30 occurs twice on the 31st.
deadlines = st.tuples(
    st.sampled_from(["2027-10-30", "2027-10-31"]), st.sampled_from(["", "01:30", "02:30", "03:10"])
)
# Whether the teacher agrees, cancels, or agrees and then undoes it.
replies = st.sampled_from(["agree", "agree", "cancel", "undo"])


def instant(day, hour):
    typed = datetime.combine(
        datetime.fromisoformat(day), time.fromisoformat(hour) if hour else time.max
    )
    local = typed.replace(tzinfo=ZoneInfo("Europe/Berlin"), fold=1)
    return local.astimezone(UTC).replace(tzinfo=None)


@dataclass
class Student:
    # The value that each submission computes, by its time.
    works: dict = field(default_factory=dict)
    until: datetime | None = None
    # The graded work, the tests that it ran with, and its score by them.
    graded: datetime | None = None
    tests: tuple = ()
    automatic: int = 0
    # No work up to this time replaces the graded one.
    passed: datetime | None = None
    points: int = 0
    is_confirmed: bool = False
    # Confirmed marks of other work, each with the question's points then.
    earlier: dict = field(default_factory=dict)


@dataclass
class Model:
    # The value that the test wants, and the points of the written answer.
    tests: tuple = (1, 3)
    due: datetime | None = None
    students: dict = field(default_factory=lambda: {each: Student() for each in STUDENTS})

    def is_in_time(self, own, at):
        return not self.due or at <= max(self.due, own.until or self.due)

    def counts(self, own):
        in_time = [each for each in own.works if self.is_in_time(own, each)]
        if own.graded:
            return max((each for each in in_time if each > own.passed), default=own.graded)
        return max(in_time or own.works, default=None)

    def row(self, own):
        at = own.graded or self.counts(own)
        is_late = bool(at) and not self.is_in_time(own, at)
        if not own.graded:
            return None, "not graded yet" if at else "not handed in", is_late
        state = "marked" if own.is_confirmed else "not marked yet"
        is_current = own.tests == self.tests and self.counts(own) == own.graded
        return own.automatic + own.points, state if is_current else "out of date", is_late

    def grade(self, own, at):
        if at != self.counts(own):
            own.passed = max(own.works)
        if own.graded and at != own.graded:
            own.earlier[own.graded] = (own.points, self.tests[1]) if own.is_confirmed else (0, 0)
            points, most = own.earlier.get(at, (0, 0))
            own.is_confirmed = most == self.tests[1]
            own.points = points if own.is_confirmed else own.points
        own.graded, own.tests, own.passed = at, self.tests, max(at, own.passed or at)
        own.automatic = 2 * (own.works[at] == self.tests[0])


class Term(RuleBasedStateMachine):
    def __init__(self):
        super().__init__()
        self.stack, self.model, self.now = ExitStack(), Model(), START
        self.course = self.stack.enter_context(new_course())

    def teardown(self):
        self.stack.close()

    def act(self, reply, action, **fields):
        """True if it stands. Without a question, no mark or extension may have changed."""
        before, count = self.course.rows(), len(self.course.history())
        if question := self.course.press(action, **fields):
            assert self.course.rows() == before
            if reply == "cancel":
                return False
            assert not self.course.press(action, **fields, confirmed=question.token)
        else:
            for login, row in self.course.rows().items():
                old = before[login]
                keys = ["score", "state", "is_late", "receipt"] * (old["score"] is not None)
                keys += ["extension"] * bool(old["extension"])
                assert [row[each] for each in keys] == [old[each] for each in keys]
        if reply == "undo" and len(self.course.history()) > count:
            self.course.undo()
            return False
        return True

    def write(self, tests):
        self.course.write(cells(f"assert x == {tests[0]}", tests[1], f"x = {tests[0]}"))

    @initialize(
        due=deadlines, values=st.lists(st.tuples(logins, st.integers(1, 2)), min_size=2, max_size=4)
    )
    def release(self, due, values):
        self.write(self.model.tests)
        self.course.do("release")
        self.move_deadline(due, "agree")
        for login, value in values:
            self.hand_in(login, value, 45)
        self.grade(False, "agree")

    @rule(login=logins, value=st.integers(1, 2), minutes=st.sampled_from([1, 20, 45, 60]))
    def hand_in(self, login, value, minutes):
        self.now += timedelta(minutes=minutes)
        self.course.hand_in(login, f"x = {value}", str(self.now))
        self.model.students[login].works[self.now] = value

    @rule(due=deadlines, reply=replies)
    def move_deadline(self, due, reply):
        if self.act(reply, "deadline", day=due[0], time=due[1]):
            self.model.due = instant(*due)

    @rule(login=logins, until=deadlines | st.just(("", "")), reply=replies)
    def extend(self, login, until, reply):
        at = instant(*until) if until[0] else None
        if not at or at > self.model.due:
            if self.act(reply, "extension", student=login, day=until[0], time=until[1]):
                self.model.students[login].until = at

    @rule(tests=st.tuples(st.integers(1, 2), st.sampled_from([1, 3])), reply=replies)
    def release_again(self, tests, reply):
        self.write(tests)
        if self.act(reply, "release"):
            for own in self.model.students.values():
                own.points = min(own.points, tests[1])
                own.is_confirmed &= tests[1] == self.model.tests[1]
            self.model.tests = tests
        self.write(self.model.tests)

    @rule(is_latest=st.booleans(), reply=st.sampled_from(["agree", "agree", "cancel"]))
    def grade(self, is_latest, reply):
        if self.act(reply, "grade-latest" if is_latest else "grade"):
            for own in (each for each in self.model.students.values() if each.works):
                self.model.grade(own, max(own.works) if is_latest else self.model.counts(own))

    @rule(data=st.data())
    def choose_work(self, data):
        login = data.draw(st.sampled_from([k for k, e in self.model.students.items() if e.works]))
        at = data.draw(st.sampled_from(sorted((own := self.model.students[login]).works)))
        self.act("agree", "grade", work=f"{login} {at}")
        self.model.grade(own, at)

    @rule(data=st.data(), points=st.integers(0, 3), is_undone=st.booleans())
    def mark(self, data, points, is_undone):
        login = data.draw(st.sampled_from([k for k, e in self.model.students.items() if e.graded]))
        before, own = deepcopy(self.model), self.model.students[login]
        own.points, own.is_confirmed = min(points, self.model.tests[1]), True
        self.course.mark(login, own.points)
        if is_undone and self.model != before:
            self.course.undo()
            self.model = before

    @rule(reply=replies)
    def rename(self, reply):
        old, new = self.course.name, {"ps1": "ps 2", "ps 2": "ps1"}[self.course.name]
        if reply != "cancel":
            self.course.do("rename", new=new)
            self.course.name = new
        if reply == "undo":
            self.course.undo()
            self.course.name = old

    @rule()
    def delete_and_undo(self):
        assert self.course.do("delete")
        self.course.undo()

    @precondition(
        lambda self: any("marked" in self.model.row(e)[1] for e in self.model.students.values())
    )
    @rule(reply=replies)
    def return_feedback(self, reply):
        self.act(reply, "feedback")

    @invariant()
    def page_and_downloads_equal_the_model(self):
        wanted = {login: self.model.row(own) for login, own in self.model.students.items()}
        rows, name = self.course.rows(), self.course.name
        assert {k: (e["score"], e["state"], e["is_late"]) for k, e in rows.items()} == wanted
        final = [float(score) if state == "marked" else "" for score, state, _ in wanted.values()]
        for listed in (self.course.download("moodle"), self.course.download("canvas")[1:]):
            assert [each[name] and float(each[name]) for each in listed] == final
        for each in self.course.download("details"):
            score, state, is_late = wanted[each["student_id"]]
            assert (float(each["score"]), each["status"]) == (score or 0, state)
            assert (float(each["seconds_late"] or 0) > 0) == is_late
            assert float(each["score"]) <= float(each["max_score"])


test_the_marks_equal_a_model = Term.TestCase
# Shrinking a failure would take minutes.
Term.TestCase.settings = settings(
    max_examples=int(os.environ.get("COUNT") or 4), stateful_step_count=20, phases=[Phase.generate]
)
