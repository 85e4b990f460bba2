from collections import Counter
from datetime import datetime

import pytest

from ..controller.versions.plan import HOUR_S, Disk, Scope, Version, expired, scope_for

GIB = 2**30
NOON = datetime(2027, 1, 31, 12).timestamp()
SIZES = Counter(
    {
        ("home/ada", False, 12): 1,
        ("home/bob", False, 12): 4,
        ("home/ada", False, 24): 10,
        ("home/ada", False, 33): 30,
        ("home/bob", True, 12): 50,
    }
)


def kept(hours_ago, is_current=True):
    versions = [Version(str(e), NOON - e * HOUR_S, Scope(), False) for e in reversed(hours_ago)]
    old = expired(versions, NOON, is_current)
    return [int(each.id) for each in reversed(versions) if each not in old]


@pytest.mark.parametrize(
    ("budget", "left_out"),
    [
        (190, "caches"),
        (100, "caches, installed packages"),
        (40, "caches, installed packages, files over 4.0 GiB"),
        (10, "caches, installed packages, files over 8.0 MiB"),
        (2, "caches, installed packages, files over 8.0 MiB, home/bob"),
    ],
)
def test_what_can_be_rebuilt_goes_first_then_large_files_then_large_homes(budget, left_out):
    assert str(scope_for(SIZES, budget)) == left_out


@pytest.mark.parametrize(
    ("held", "free", "budget"), [(0, 90, 25), (20, 20, 14), (20, 3, 2), (2, 0, 2), (0, 5, 0)]
)
def test_the_budget_is_capped_and_falls_to_the_minimum_as_the_disk_fills(held, free, budget):
    assert Disk(100 * GIB, free * GIB, 12 * GIB).budget(held * GIB, 25) // GIB == budget


def test_two_days_are_kept_hourly_and_two_weeks_daily():
    assert kept(range(24 * 30)) == [*range(49), *range(61, 14 * 24, 24)]


def test_a_room_that_was_off_keeps_its_last_days_but_a_former_holder_does_not():
    before_holidays = [1000, 1001, 1024]
    assert kept([0, *before_holidays]) == [0, 1000, 1024]
    assert kept(before_holidays, is_current=False) == []
