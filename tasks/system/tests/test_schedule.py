from datetime import datetime, timezone

import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller.record import Record
from ..controller.schedule import Run, due_run, obstacle
from ..controller.service import is_due, status_of


def at(text):
    return int(datetime.fromisoformat(text).replace(tzinfo=timezone.utc).timestamp())


SUNDAY = at("2026-12-27 03:00")
WINDOW = {"system_window": "Sunday 3:00"}


@pytest.mark.parametrize(
    ("now", "is_open"), [(-1, False), (0, True), (6 * 3600 - 1, True), (6 * 3600, False)]
)
def test_the_window_opens_weekly(now, is_open):
    for start in (SUNDAY, SUNDAY + 52 * 7 * 86400):
        assert due_run(WINDOW, start + now) == (Run(start, True) if is_open else None)


def test_a_request_lasts_a_week_and_the_newer_run_wins():
    request = {"system_update": {"at": SUNDAY - 60, "force": True}}
    assert due_run(request, SUNDAY + 86400) == Run(SUNDAY - 60, False, True)
    assert due_run(request, SUNDAY + 7 * 86400) is None
    assert due_run(request | WINDOW, SUNDAY + 1) == Run(SUNDAY, True)


def test_cancelling_ends_the_open_window_and_not_the_next():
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


def node(name, phase, state="up", at=5, held=False):
    return Node(name, name, "", state, {"format": 1, "phase": phase, "at": at, "held": held})


def why(*others, run=Run(5), **options):  # noqa: B008
    me = node("b", "waiting")
    view = View(me, {each.id: each for each in (me, *others)})
    return obstacle(view, run, **{"is_held": False} | options)


def test_nodes_go_in_order_and_one_that_is_off_is_passed():
    assert why(node("a", "waiting"), node("c", "waiting")) == "waiting for a"
    assert why(node("a", "done"), node("c", "waiting")) == ""
    assert why(node("a", "done", "down", at=1)) == ""
    assert why(node("a", "done", at=9)) == ""


def test_no_node_starts_while_another_downloads_or_is_out_of_service():
    for other in (node("c", "checking"), node("c", "done", at=1), node("c", "installing")):
        assert why(other) == "waiting for c"
    assert why(node("a", "rebooting", "down", at=1)) == "waiting for a, which is down"


def test_the_claim_of_an_earlier_release_is_respected():
    assert why(node("c", "claimed")) == "waiting for c"


def test_a_failure_stops_the_run_and_later_windows_but_not_the_operator():
    assert why(node("c", "failed")).startswith("stopped")
    earlier = node("c", "failed", "down", at=1)
    assert why(earlier, run=Run(5, True)).startswith("stopped")
    assert why(earlier) == ""
    failed = Record(at=1, phase="failed")
    assert [is_due(run, failed) for run in (Run(1), Run(5, True), Run(5))] == [False, False, True]


def test_a_node_that_a_failure_left_out_of_service_goes_first():
    assert why(node("c", "waiting", held=True)) == "waiting for c"
    assert why(node("a", "waiting"), is_held=True) == ""


def test_status_names_updates_and_a_reboot():
    text = status_of(Record(count=3, security=1), True)
    assert text == "updates waiting: 3, for security: 1; a reboot is waiting"
    assert status_of(Record(), False) == ""
