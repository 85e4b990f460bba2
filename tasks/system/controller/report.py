"""What `cluster-os status` says about this node's updates."""

from cluster_os.view import Values

from .record import Record
from .schedule import DAY_S, WEEK_S

# Two windows have passed by then.
OVERDUE_S = 2 * WEEK_S


def days(seconds: float) -> str:
    count = max(int(seconds // DAY_S), 0)
    return {0: "less than a day", 1: "1 day"}.get(count, f"{count} days")


def age_of(record: Record, now: float, set_up: float) -> str:
    if record.updated:
        return f"last updated {days(now - record.updated)} ago"
    return f"not updated since its set-up {days(now - set_up)} ago"


def status_of(record: Record, is_reboot_due: bool, now: float, set_up: float) -> str:
    is_waiting = record.is_weekly and record.phase == "waiting"
    if record.phase not in ("idle", "done", "failed") and not is_waiting:
        return f"updating: {record.note}"
    waiting = f"updates waiting: {record.count}, for security: {record.security}"
    is_old = now - (record.updated or set_up) > WEEK_S + DAY_S
    parts = [
        waiting * (record.count > 0),
        "a reboot is waiting" * is_reboot_due,
        "restart it, or: cluster-os upgrade --system --force"
        * (is_reboot_due and not record.may_reboot),
        age_of(record, now, set_up) * bool(is_old or record.count or record.check_error),
        record.note * is_waiting,
        "apt has no source of security updates" * record.lacks_security,
        f"updates are unknown: {record.check_error}" if record.check_error else record.setback,
    ]
    return "; ".join(filter(None, parts))


def warnings_of(record: Record, name: str, now: float) -> list[Values]:
    """They make the cluster degraded, which a missing archive does not."""
    if record.phase == "failed":
        what = f"the system update of {name} has failed: {record.note}"[:240]
        return [{"what": what, "fix": "after fixing the cause: cluster-os upgrade --system"}]
    is_trying = record.is_weekly and now - record.at < OVERDUE_S and not record.check_error
    if is_trying and record.count and 0 < record.found < now - OVERDUE_S:
        what = f"{name}: updates have been waiting for over two weeks"
        return [{"what": what, "fix": "when it may go out of service: cluster-os upgrade --system"}]
    return []
