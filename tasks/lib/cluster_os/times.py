"""Reads the times that people type, and shows times in the cluster's zone."""

import re
from collections.abc import Callable
from contextlib import suppress
from datetime import UTC, datetime, time, timedelta, timezone, tzinfo
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from .system import Failure

MAX_TEXT = 100
FIRST_YEAR = 2000
PLAUSIBLE = timedelta(days=366)
MAX_OFFSET = timedelta(hours=14)
WITH_OFFSET = re.compile(
    r"(.*:\d\d(?:\.\d+)?(?: ?[ap]m)?|.*?\S(?= )) ?(?:UTC|GMT)?([+-])(\d\d?):?([0-5]\d)?", re.I
)
WITH_NAME = re.compile(r"(.*\d(?: ?[ap]m\b)?) ?([a-z][\w/+-]*)", re.I)
EXAMPLES = "write '2027-01-31 18:00', optionally with +0100 or Europe/Berlin"


def local_zone() -> tzinfo:
    """Read each time, as `system_timezone` may change while a controller runs."""
    try:
        with open("/etc/localtime", "rb") as file:
            return ZoneInfo.from_file(file)
    except FileNotFoundError:
        return UTC


def in_local_zone(at: datetime) -> datetime:
    """A time without a zone is in UTC, as in nbgrader's grade book."""
    return at.replace(tzinfo=at.tzinfo or UTC).astimezone(local_zone())


def shown(at: datetime) -> str:
    local = in_local_zone(at)
    return f"{local:%a %d %b %Y %H:%M}{f':{local:%S}' if local.second else ''} {local:%Z}"


def zone_named(name: str) -> tzinfo | None:
    """Of abbreviations such as CEST, only those of the cluster's own zone are known."""
    if name.upper() in ("Z", "UTC", "GMT"):
        return UTC
    with suppress(ZoneInfoNotFoundError, ValueError, OSError):
        return ZoneInfo(name)
    for month in (1, 7):
        own = datetime(datetime.now().year, month, 1, tzinfo=local_zone())
        if own.tzname() == name.upper():
            return timezone(own.utcoffset() or timedelta())
    if "/" in name or re.fullmatch("[A-Z]{3,5}", name):
        raise Failure(f"the time zone {name} is not known; {EXAMPLES}")
    return None


def split_zone(text: str) -> tuple[str, tzinfo | None]:
    """The text without the zone at its end, and that zone."""
    text = " ".join(text.replace("\N{MINUS SIGN}", "-").split())
    if len(text) > MAX_TEXT:
        raise Failure(f"a time has at most {MAX_TEXT} characters")
    if found := WITH_OFFSET.fullmatch(text):
        offset = timedelta(hours=int(found[3]), minutes=int(found[4] or 0))
        if offset > MAX_OFFSET:
            raise Failure(f"{text!r} has no valid offset from UTC; {EXAMPLES}")
        return found[1], timezone(-offset if found[2] == "-" else offset)
    if (found := WITH_NAME.fullmatch(text)) and (zone := zone_named(found[2])):
        return found[1], zone
    return text, None


def read_iso(text: str) -> datetime:
    """A day alone lasts until its end."""
    at = datetime.fromisoformat(re.sub(r"(?<= )(?=\d:)", "0", text))
    return datetime.combine(at, time.max) if len(text) <= len("2027-01-31") else at


def parse_time(
    text: str, default: tzinfo | None = None, read: Callable[[str], datetime] = read_iso
) -> datetime:
    """In UTC. Without a zone, `text` is in `default`, or else in the cluster's zone.

    Of a time that occurs twice when the clocks go back, it takes the later one.
    """
    rest, zone = split_zone(text)
    try:
        at = read(rest)
        at = at.replace(tzinfo=at.tzinfo or zone or default or local_zone(), fold=1)
        utc = at.astimezone(UTC)
        exists = utc.astimezone(at.tzinfo).time() == at.time()
    except (ValueError, OverflowError):
        raise Failure(f"{text!r} is not a valid time; {EXAMPLES}") from None
    if not exists:
        raise Failure(f"{text!r} does not exist, because the clocks go forward then")
    if at.year < FIRST_YEAR:
        raise Failure(f"{text!r} is in the year {at.year}; write all four digits, as in 2027")
    return utc


def doubts_about(due: datetime, may_be_past: bool = False) -> list[str]:
    """Why a deadline may be a slip."""
    ahead = in_local_zone(due) - datetime.now(UTC)
    if abs(ahead) > PLAUSIBLE:
        return [f"{shown(due)} is more than a year {'ahead' if ahead.days > 0 else 'ago'}."]
    return [f"{shown(due)} is in the past."] if ahead.days < 0 and not may_be_past else []
