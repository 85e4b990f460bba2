"""What users read about the end, and about their files."""

from datetime import datetime

from cluster_os.times import local_zone

from .backups import Saved

# Users are interrupted when this many minutes are left before jobs end.
ALERT_MINUTES = (30, 10, 0)


def clock(at: float, form: str = "%H:%M") -> str:
    return datetime.fromtimestamp(at, local_zone()).strftime(form)


def about_files(saved: Saved | None) -> str:
    if saved is None:
        return "There is no backup: switching off loses all files. Download what you want to keep."
    since = f"since {clock(saved.at)}" if saved.at else "so far"
    if saved.failure:
        return f"The backup has FAILED: switching off loses all work {since}. Tell the operator."
    return f"Switching all PCs off now would lose the work {since}; it is backed up regularly."


def standing(end: int | None, saved: Saved | None) -> str:
    ends = "" if end is None else f", and ends on {clock(end, '%a %d %b at %H:%M %Z')}"
    return f"This cluster runs from memory{ends}.\n{about_files(saved)}\n"


def alert(now: float, closes: int | None, end: int | None, saved: Saved | None) -> str:
    """Empty while nothing is urgent. Users get it again when it changes."""
    failed = about_files(saved) if saved is None or saved.failure else ""
    stages = [m for m in ALERT_MINUTES if closes is not None and closes - now <= 60 * m]
    if not stages or closes is None or end is None:
        return failed if saved else ""
    jobs = (
        f"Jobs end within {stages[-1]} minutes, at {clock(closes)}"
        if stages[-1]
        else "Jobs have ended"
    )
    return f"{jobs}, and all PCs restart at {clock(end)}. {failed or 'Save your work now.'}"
