import json

from ..controller import record
from ..controller.record import Record
from ..controller.report import status_of, warnings_of

DAY = 86400
NOW = 1000 * DAY


def status(is_reboot_due=False, **fields):
    return status_of(Record(**fields), is_reboot_due, NOW, NOW - 40 * DAY)


def test_a_current_node_says_nothing():
    assert status(updated=NOW - 7 * DAY) == ""


def test_status_names_updates_and_a_reboot():
    assert status(True, count=3, security=1, updated=NOW - DAY) == (
        "updates waiting: 3, for security: 1; a reboot is waiting; last updated 1 day ago"
    )
    assert "upgrade --system --force" in status(True, may_reboot=False)


def test_without_an_archive_it_gives_the_age_and_no_warning():
    assert status(check_error="offline") == (
        "not updated since its set-up 40 days ago; updates are unknown: offline"
    )
    offline = Record(at=NOW, is_weekly=True, count=2, found=DAY, check_error="offline")
    assert warnings_of(offline, "a", NOW) == []


def test_a_node_that_is_always_in_use_says_why_and_warns_after_two_weeks():
    busy = {"at": NOW, "is_weekly": True, "phase": "waiting", "note": "not now: jobs", "count": 2}
    assert status(**busy).endswith("40 days ago; not now: jobs")
    assert warnings_of(Record(**busy, found=NOW - 13 * DAY), "a", NOW) == []
    [warning] = warnings_of(Record(**busy, found=NOW - 15 * DAY), "a", NOW)
    assert warning["what"] == "a: updates have been waiting for over two weeks"


def test_a_record_without_the_age_takes_it_from_its_last_run(monkeypatch, tmp_path):
    monkeypatch.setattr(record, "FILE", tmp_path / "record.json")
    record.FILE.write_text(json.dumps({"at": 5, "phase": "done"}))
    assert Record.load().updated == 5
