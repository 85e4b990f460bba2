from datetime import datetime
from uuid import uuid4
from zoneinfo import ZoneInfo

import pytest
from cluster_os import live

from ..controller import boot, ending, terms

BERLIN = ZoneInfo("Europe/Berlin")


def at(text):
    return datetime.fromisoformat(text).replace(tzinfo=BERLIN).timestamp()


@pytest.mark.parametrize(
    ("until", "booted", "end"),
    [
        ("18:00", "2027-01-04 09:00", "2027-01-04 18:00"),
        ("7:00", "2027-01-04 19:00", "2027-01-05 07:00"),
        ("18:00", "2027-01-04 18:00", "2027-01-05 18:00"),
        # The clocks go forward in that night.
        ("07:00", "2027-03-27 19:00", "2027-03-28 07:00"),
        ("2027-01-11 07:00", "2027-01-08 19:00", "2027-01-11 07:00"),
        ("2027-01-04 07:00", "2027-01-08 19:00", None),
        ("none", "2027-01-08 19:00", None),
    ],
)
def test_the_end_is_the_next_such_time(until, booted, end):
    assert ending.end_of(until, at(booted), BERLIN) == (end and at(end))


class Machine:
    """Its clocks, and the countdowns that run."""

    def __init__(self, monkeypatch, folder):
        self.now, self.uptime, self.units = at("2027-01-04 09:00"), 50.0, {}
        monkeypatch.setattr(live, "TERMS", folder / "live.txt")
        monkeypatch.setattr(ending, "STATE", folder / "state")
        monkeypatch.setattr(ending, "local_zone", lambda: BERLIN)
        monkeypatch.setattr(ending.time, "time", lambda: self.now)
        monkeypatch.setattr(ending.time, "monotonic", lambda: self.uptime)
        monkeypatch.setattr(ending, "invocation", lambda unit: unit in self.units)
        monkeypatch.setattr(ending, "succeeds", lambda *argv: self.units.pop(argv[-1], None))
        monkeypatch.setattr(ending, "start_countdown", self.start)

    def start(self, seconds):
        name = f"end-{uuid4()}"
        self.units[name] = seconds / 3600
        return name

    def wait(self, hours):
        self.now, self.uptime = self.now + 3600 * hours, self.uptime + 3600 * hours


@pytest.fixture
def machine(monkeypatch, tmp_path):
    return Machine(monkeypatch, tmp_path)


def test_one_countdown_runs_and_follows_the_setting(machine):
    ending.keep("18:00")
    machine.wait(1)
    ending.keep("18:00")
    assert list(machine.units.values()) == [9]
    ending.keep("20:00")
    assert list(machine.units.values()) == [10]
    assert terms.read("until") == "20:00"
    machine.units.clear()
    ending.keep("20:00")
    assert list(machine.units.values()) == [10]
    assert ending.keep("none") is None
    assert machine.units == {}


def test_a_corrected_clock_does_not_restart_the_pc_at_once(machine):
    ending.keep("18:00")
    machine.now = at("2027-01-06 15:00")
    assert ending.keep("18:00") == at("2027-01-06 18:00")
    assert list(machine.units.values()) == [3]


def test_the_hardware_clock_is_local_time_only_beside_windows():
    read, zone = at("2027-01-04 10:00"), BERLIN
    windows = {"tran": "nvme", "children": [{"fstype": "vfat"}, {"fstype": "BitLocker"}]}
    usb = {"tran": "usb", "children": [{"fstype": "ntfs"}]}
    assert boot.true_time(read, [usb, windows], zone, 0) == at("2027-01-04 09:00")
    assert boot.true_time(read, [usb, {"fstype": "ext4"}], zone, 0) == read
    assert boot.true_time(0, [], zone, int(read)) == read
