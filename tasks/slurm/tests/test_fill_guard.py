"""Which job counts as filling a disk. test/lab/job-limits.test.ts fills real ones."""

import os
from contextlib import closing

import pytest

from ..controller.fill_guard import GIB, Space, Writer
from ..controller.writes import Writes


@pytest.mark.parametrize(
    "size, room, is_low",
    [(1000, 51, False), (1000, 49, True), (40, 5, False), (40, 3, True), (2, 1.1, False)],
)
def test_space_is_low_some_seconds_of_writing_before_the_reserve(size, room, is_low):
    assert Space(size * GIB, int(room * GIB)).is_low == is_low


@pytest.mark.parametrize(
    "before, grown, room, is_filling",
    [
        pytest.param(4, 3.1, 0.9, True, id="endless output"),
        pytest.param(4, 2, 2, False, id="a result that fits"),
        pytest.param(4, 0.01, 0, False, id="a log beside another's endless output"),
        pytest.param(4, 50, 3.5, False, id="a checkpoint that is replaced again and again"),
        pytest.param(4, 0.13, 0.03, True, id="one of thirty tasks with endless output"),
        pytest.param(-1, 0.1, -1.1, True, id="within the reserve"),
    ],
)
def test_a_job_is_filling_once_it_has_taken_most_of_the_room(before, grown, room, is_filling):
    assert Writer(int(before * GIB), int(grown * GIB)).is_filling(int(room * GIB)) == is_filling


@pytest.mark.skipif(os.geteuid() != 0, reason="fanotify needs root")
def test_appending_counts_as_growth_and_overwriting_does_not(tmp_path):
    def grown(path, mode, size):
        with path.open(mode) as file:
            file.write(bytes(size))
        own = []
        while not own:
            own = [write.grown for write in writes.read(1) if write.pid == os.getpid()]
        return sum(own)

    with closing(Writes(tmp_path)) as writes:
        assert grown(tmp_path / "log", "ab", 2**16) == 2**16
        assert grown(tmp_path / "log", "ab", 2**17) == 2**17
        assert grown(tmp_path / "log", "r+b", 2**16) == 0
