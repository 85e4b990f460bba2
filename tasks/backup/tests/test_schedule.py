from datetime import datetime

import pytest
from cluster_os.system import Failure

from ..controller.restic import Backup, choose
from ..controller.settings import hours_of, keep_of, last_due

BACKUPS = [
    Backup(letter * 64, datetime(2026, 12, day, hour), True, [])
    for letter, day, hour in [("a", 20, 2), ("b", 20, 23), ("c", 24, 2)]
]


@pytest.mark.parametrize(
    ("at", "expected"), [("", "c"), ("2026-12-20", "b"), ("2026-12-23", "b"), ("aaaaaaaa", "a")]
)
def test_a_day_means_the_last_backup_up_to_its_end(at, expected):
    assert choose(BACKUPS, at).id[0] == expected


@pytest.mark.parametrize("at", ["2026-12-19", "01/02/2026", "dddddddd", "--help"])
def test_no_other_backup_is_taken_in_place_of_the_one_that_was_meant(at):
    with pytest.raises(Failure):
        choose(BACKUPS, at)


def test_a_backup_is_due_from_the_last_hour_that_has_passed():
    assert last_due([2, 14], datetime(2026, 12, 24, 9)) == datetime(2026, 12, 24, 2).timestamp()
    assert last_due([2, 14], datetime(2026, 12, 24, 1)) == datetime(2026, 12, 23, 14).timestamp()


@pytest.mark.parametrize("value", ["2:00", 24, [], {"days": 3}, {"daily": -1}, True])
def test_a_mistyped_setting_is_refused(value):
    for read, name in [(hours_of, "backup_hours"), (keep_of, "backup_keep")]:
        with pytest.raises(Failure, match=name):
            read({name: value})


@pytest.mark.parametrize(("at", "expected"), [("2026-12-20 22:59", "a"), ("2026-12-20 23:00", "b")])
def test_a_time_means_the_last_backup_up_to_that_minute(at, expected):
    assert choose(BACKUPS, at).id[0] == expected


@pytest.mark.parametrize("at", ["0:00", "today", "today 9:30", "yesterday", "yesterday 14:00"])
def test_a_time_may_be_of_today_or_yesterday(at):
    assert choose([Backup("a", datetime(2020, 1, 1), True, [])], at).id == "a"
