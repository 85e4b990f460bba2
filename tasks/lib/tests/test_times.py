from datetime import UTC
from zoneinfo import ZoneInfo

import pytest
from cluster_os import times
from cluster_os.system import Failure
from cluster_os.times import parse_time, shown


@pytest.fixture(autouse=True)
def berlin(monkeypatch):
    monkeypatch.setattr(times, "local_zone", lambda: ZoneInfo("Europe/Berlin"))


@pytest.mark.parametrize(
    "text",
    [
        "2027-01-31 18:00",
        "2027-01-31T18:00",
        "2027-01-31 18:00 +0100",
        "2027-01-31T18:00:00+01:00",
        "2027-01-31  18:00 GMT+1",
        "2027-01-31 18:00 CET",
        "2027-01-31 18:00 Europe/Berlin",
        "2027-01-31 12:00 -0500",
        "2027-01-31 12:00 \N{MINUS SIGN}05:00",
        "2027-01-31 9:00 America/Los_Angeles",
        "2027-01-31 22:30 +0530",
        "2027-01-31 17:00 utc",
        "2027-01-31T17:00Z",
    ],
)
def test_a_deadline_means_what_it_says(text):
    assert str(parse_time(text)) == "2027-01-31 17:00:00+00:00"
    assert shown(parse_time(text)) == "Sun 31 Jan 2027 18:00 CET"


@pytest.mark.parametrize(
    ("text", "utc", "back"),
    [
        ("2027-03-27 18:00", "03-27 17:00", "18:00 CET"),
        ("2027-03-28 18:00", "03-28 16:00", "18:00 CEST"),
        ("2027-03-28 18:00 CEST", "03-28 16:00", "18:00 CEST"),
        ("2027-03-28 18:00 +0100", "03-28 17:00", "19:00 CEST"),
        ("2027-03-28", "03-28 21:59", "23:59:59 CEST"),
        ("2027-10-31 02:30", "10-31 01:30", "02:30 CET"),
        ("2027-10-31 02:30 CEST", "10-31 00:30", "02:30 CEST"),
    ],
)
def test_a_change_of_the_clocks_counts(text, utc, back):
    assert f"{parse_time(text):%m-%d %H:%M}" == utc
    assert shown(parse_time(text)).endswith(back)


def test_only_a_time_without_a_zone_takes_the_default():
    assert parse_time("2027-01-31 18:00", UTC).hour == 18
    assert parse_time("2027-01-31 18:00 +0100", UTC).hour == 17


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("2027-03-28 02:30", "clocks go forward"),
        ("2027-01-31 18:00 Europe/Berln", "not known"),
        ("2027-01-31 18:00 PDT", "not known"),
        ("2027-01-31 18:00 +3600", "offset"),
        ("2027-02-30 18:00", "not a valid time"),
        ("Friday", "not a valid time"),
        ("1" * 10**6, "at most"),
    ],
    ids=lambda text: text[:30],
)
def test_an_unclear_time_is_refused(text, reason):
    with pytest.raises(Failure, match=reason):
        parse_time(text)
