"""The timetable's dates and decisions. test/lab/timetable.test.ts covers what SLURM does with them."""

import json
import math
from dataclasses import replace
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from cluster_os.view import Node, View

from ..controller import timetable
from ..controller.lesson_jobs import Job, changes_for, minutes_of
from ..controller.rooms import gap_lines
from ..controller.timetable import periods_of, read_entries

ZONE = ZoneInfo("Europe/Berlin")
GROUPS = {"all": frozenset("ab"), "room": frozenset("a"), "annex": frozenset("b")}


def hours(days, start, end):
    return {"days": days, "start_minute": 60 * start, "end_minute": 60 * end}


LESSON = {"nodes": "room", "course": "physics", "hours": hours([1], 10, 12)}
CLOSED = {"nodes": "all", "hours": hours([0, 1, 2, 3, 4], 8, 18)}


def at(text):
    return int(datetime.fromisoformat(text).replace(tzinfo=ZONE).timestamp())


TUESDAY = at("2027-01-05 00:00")


def shown(entries, now):
    def clock(time):
        return f"{datetime.fromtimestamp(time, ZONE):%a %H:%M}"

    return [
        (clock(each.start), clock(each.end), each.course, "".join(sorted(each.nodes)))
        for each in periods_of(entries, GROUPS, now, ZONE)
    ]


@pytest.mark.parametrize("day, length", [("2027-03-22", 167), ("2027-10-25", 169)])
def test_a_lesson_keeps_its_hour_when_the_clocks_change(day, length):
    first, second, *_ = periods_of([LESSON], GROUPS, at(day), ZONE)
    assert second.start - first.start == length * 3600
    assert set(shown([LESSON], at(day))) == {("Tue 10:00", "Tue 12:00", "physics", "a")}


@pytest.mark.parametrize("now", ["2027-03-28 04:00", "2027-10-31 04:00"])
def test_a_night_ends_at_its_hour_when_the_clocks_change_in_it(now):
    night = {"nodes": "room", "hours": hours([5], 22, 6)}
    assert periods_of([night], GROUPS, at(now), ZONE)[0].end == at(now) + 2 * 3600


def test_the_last_applied_timetable_counts_or_else_the_newest(tmp_path, monkeypatch):
    for name in ("FILE", "FOLLOWED"):
        monkeypatch.setattr(timetable, name, tmp_path / name)
    newest = {"slurm_timetable": [LESSON, {"hours": "{{ later }}"}]}
    view = View(Node("a", "pc1", "10.1.0.1"), {}, vars=newest)
    assert read_entries(view) == [LESSON]
    assert read_entries(replace(view, followed={"slurm_timetable": []})) == []
    assert read_entries(view) == []
    timetable.FILE.write_text(json.dumps([LESSON, LESSON]))
    assert read_entries(replace(view, followed={})) == [LESSON, LESSON]


def test_a_lesson_is_cut_out_of_closed_hours():
    assert shown([CLOSED, LESSON], TUESDAY)[:4] == [
        ("Tue 08:00", "Tue 10:00", "", "ab"),
        ("Tue 10:00", "Tue 12:00", "physics", "a"),
        ("Tue 10:00", "Tue 12:00", "", "b"),
        ("Tue 12:00", "Tue 18:00", "", "ab"),
    ]


def test_two_rooms_of_one_lesson_are_one_period():
    assert shown([LESSON, LESSON | {"nodes": "annex"}], TUESDAY)[0][3] == "ab"


def test_a_partition_with_a_node_that_is_always_free_has_no_gaps():
    lines = gap_lines(periods_of([LESSON], GROUPS, TUESDAY, ZONE), GROUPS, TUESDAY, ZONE)
    assert {line.split()[0] for line in lines} == {"room"}


def test_notebooks_and_short_new_jobs_get_into_the_lesson():
    periods = periods_of([CLOSED, LESSON], GROUPS, TUESDAY, ZONE)
    lesson = periods[1]
    job, move = Job("1", "ann", lesson.start, 60, "", False), f"ReservationName={lesson.name}"
    for change, fields in [
        ({}, [move]),
        ({"minutes": 121}, []),
        ({"submitted": lesson.start - 1}, []),
        ({"reservation": "repair", "is_notebook": True}, []),
        ({"submitted": 0, "minutes": 240, "is_notebook": True}, [move, "TimeLimit=119"]),
        ({"reservation": lesson.name, "minutes": 120, "is_notebook": True}, ["TimeLimit=119"]),
    ]:
        assert changes_for(replace(job, **change), lesson, periods, lesson.start) == fields


def test_time_limits_are_read_as_squeue_prints_them():
    limits = ["5:00", "4:00:00", "1-00:01:00", "UNLIMITED"]
    assert list(map(minutes_of, limits)) == [5, 240, 1441, math.inf]
