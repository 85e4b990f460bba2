from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import schedule
from ..controller.schedule import Run, earlier_by_name, earlier_by_rank, is_due, obstacle, rank_of


def due_run(variables, now, zone=UTC):
    return schedule.due_run(WINDOW | variables, now, zone)


def at(text):
    return int(datetime.fromisoformat(text).replace(tzinfo=UTC).timestamp())


SUNDAY = at("2026-12-27 03:00")
WEEK = 7 * 86400
WINDOW = {"system_window": {"days": [6], "start_minute": 180}, "system_window_hours": 6}
OFF = {"system_window": "off"}


@pytest.mark.parametrize("later", [0, 6 * 3600, 3 * 86400, WEEK - 1])
def test_a_weekly_run_is_due_until_the_next_so_a_room_that_was_off_catches_up(later):
    for start in (SUNDAY, SUNDAY + 52 * WEEK):
        assert due_run({}, start + later) == Run(start, True)
    assert schedule.is_in_window(WINDOW, Run(SUNDAY), SUNDAY + later) == (later == 0)


@pytest.mark.parametrize(
    ("now", "start"),
    [
        ("2026-12-27 02:00", "2026-12-27 02:00"),
        ("2027-03-28 00:59", "2027-03-21 02:00"),
        ("2027-03-30 12:00", "2027-03-28 01:00"),
    ],
)
def test_the_window_follows_the_wall_clock_of_the_zone(now, start):
    assert due_run({}, at(now), ZoneInfo("Europe/Berlin")).at == at(start)


@pytest.mark.parametrize("value", ["off", False, ""])
def test_the_weekly_run_can_be_switched_off(value):
    assert due_run({"system_window": value}, SUNDAY) is None


def test_a_request_lasts_a_week_and_the_newer_run_wins():
    request = {"system_update": {"at": SUNDAY - 60, "force": True}}
    assert due_run(request | OFF, SUNDAY + 86400) == Run(SUNDAY - 60, False, True)
    assert due_run(request | OFF, SUNDAY + WEEK) is None
    assert due_run(request, SUNDAY - 1) == Run(SUNDAY - 60, False, True)
    assert due_run(request, SUNDAY + 1) == Run(SUNDAY, True)


def test_a_node_that_was_off_over_the_weekend_still_gets_the_bundle():
    request = {"system_update": {"at": SUNDAY - 60, "bundle": "a" * 64}}
    assert due_run(request, SUNDAY + 86400).bundle
    assert due_run(request, SUNDAY + WEEK).is_weekly


def test_a_run_from_a_wrong_clock_does_not_stop_the_weekly_ones():
    assert is_due(Run(SUNDAY, True), SUNDAY + 500 * WEEK, "done", SUNDAY)
    assert not is_due(Run(SUNDAY, True), SUNDAY + 60, "done", SUNDAY + 50)


def test_cancelling_ends_this_weeks_run_and_not_the_next():
    variables = WINDOW | {"system_update": {"at": SUNDAY + 60, "cancel": True}}
    assert due_run(variables, SUNDAY + 120) is None
    assert due_run(variables, SUNDAY + 7 * 86400) == Run(SUNDAY + 7 * 86400, True)


@pytest.mark.parametrize(
    "variables",
    [
        {"system_window": "03:00"},
        {"system_window": "Sun 25:00"},
        WINDOW | {"system_window_hours": 0},
        {"system_update": "now"},
        {"system_update": {"at": SUNDAY, "bundle": "../../etc/shadow"}},
    ],
)
def test_a_wrong_setting_is_named(variables):
    with pytest.raises(Failure, match=f"^{list(variables)[-1]} "):
        due_run(variables, SUNDAY)


def node(name, phase, state="up", at=5, held=False, rank=0):
    values = {"format": 1, "phase": phase, "at": at, "held": held, "rank": rank}
    return Node(name, name, "", state, values)


def why(*others, run=Run(5), is_held=False, rank=2):  # noqa: B008
    me = node("b", "waiting")
    view = View(me, {each.id: each for each in (me, *others)})
    return obstacle(view, run, is_held) or (
        earlier_by_rank(view, rank) if run.is_weekly else earlier_by_name(view, run, is_held)
    )


WEEKLY = Run(5, True)


def test_nodes_go_in_order_and_one_that_is_off_is_passed():
    assert why(node("a", "waiting"), node("c", "waiting")) == "waiting for a"
    assert why(node("a", "done"), node("c", "waiting")) == ""
    assert why(node("a", "done", "down", at=1)) == ""
    assert why(node("a", "done", at=9)) == ""


def test_no_node_starts_while_another_downloads_or_is_out_of_service():
    for other in (node("c", "checking"), node("c", "done", at=1), node("c", "installing")):
        assert why(other) == "waiting for c"
    assert why(node("a", "rebooting", "down", at=1)) == "waiting for a, which is down"


def test_a_failure_stops_its_own_run_and_the_next_run_tries_again():
    for run in (Run(5), WEEKLY):
        assert why(node("c", "failed"), run=run).startswith("stopped")
        assert why(node("c", "failed", "down", at=1), run=run) == ""
    assert [is_due(run, 1, "failed", 9) for run in (Run(1), WEEKLY, Run(5))] == [False, True, True]


def test_only_the_operator_goes_past_a_half_updated_node():
    broken = node("c", "failed", "down", at=1, held=True)
    assert why(broken, run=WEEKLY).startswith("stopped")
    assert why(node("c", "waiting", held=True), run=WEEKLY) == "waiting for c"
    assert why(broken) == ""


def test_in_a_weekly_run_a_node_that_is_in_use_or_has_not_begun_holds_up_no_other():
    assert why(node("a", "waiting"), node("c", "done", at=1), run=WEEKLY) == ""
    assert why(node("a", "waiting", rank=2), run=WEEKLY) == "waiting for a"
    assert why(node("c", "installing"), run=WEEKLY) == "waiting for c"


def test_idle_nodes_go_first_and_one_that_drained_in_vain_goes_last():
    idle, busy, tried = rank_of(False, True, 4), rank_of(False, False, 0), rank_of(False, False, 4)
    assert why(node("c", "waiting", rank=idle), run=WEEKLY, rank=busy) == "waiting for c"
    assert why(node("a", "waiting", rank=tried), run=WEEKLY, rank=busy) == ""


def test_a_node_that_a_failure_left_out_of_service_goes_first():
    assert why(node("c", "waiting", held=True)) == "waiting for c"
    assert why(node("a", "waiting"), is_held=True) == ""
