import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import backups, notices
from ..controller.backups import Saved

CLOSES, END = 100_000, 100_600


def view_of(reports, values=None, me="a"):
    nodes = {name: Node(name, name, "", values=values or {}) for name in "ab"}
    return View(me=nodes[me], nodes=nodes, published={"backup": reports})


def test_a_failure_counts_until_a_later_backup_succeeds():
    failed = {"failure": "the target is full", "failed_at": 50}
    assert backups.saved_of(view_of({"a": {"format": 1}}, failed)) is None
    reports = {"a": {"target": "x", "backup": 40}, "b": {"target": "x", "backup": "90"}}
    assert backups.saved_of(view_of(reports, failed)) == Saved(40, "the target is full")
    reports["b"]["backup"] = 60
    assert backups.saved_of(view_of(reports, failed)) == Saved(60)


@pytest.mark.parametrize(
    ("last", "now", "is_due"),
    [
        (CLOSES - 3000, CLOSES - 2000, False),
        (CLOSES - 3000, CLOSES - 1800, True),
        (CLOSES - 5, CLOSES, True),
        (CLOSES, CLOSES + 60, False),
        (CLOSES, CLOSES + 120, True),
        (CLOSES, END - 60, False),
        (CLOSES - 5, END - 60, True),
    ],
)
def test_backups_are_regular_and_one_starts_after_the_jobs(last, now, is_due):
    assert backups.is_due(Saved(last), now, CLOSES, END) == is_due


def test_one_node_refuses_a_shutdown_without_a_target():
    with pytest.raises(Failure, match="loses all users and files"):
        backups.refuse_loss(view_of({}))
    backups.refuse_loss(view_of({}, me="b"))
    backups.refuse_loss(view_of({"b": {"target": "x"}}))


def test_users_are_interrupted_three_times_and_by_a_failure():
    texts = [notices.alert(now, CLOSES, END, Saved(1)) for now in range(CLOSES - 7200, END, 10)]
    assert [text[:22] for text in dict.fromkeys(texts)] == [
        "",
        "Jobs end within 30 min",
        "Jobs end within 10 min",
        "Jobs have ended, and a",
    ]
    assert notices.alert(0, CLOSES, END, None) == ""
    assert "no backup" in notices.alert(CLOSES - 60, CLOSES, END, None)
    assert "FAILED" in notices.alert(0, None, None, Saved(1, "the target is full"))
