"""The day in the cluster's zone, by which accounts end. A playbook also runs it on other hosts."""

import time

DAY_S = 86400


def utc_offset_s() -> int:
    """Read each time, as `system_timezone` may change while a controller runs."""
    time.tzset()
    return time.localtime(time.time()).tm_gmtoff


def today() -> str:
    """As 2027-06-30."""
    return time.strftime("%Y-%m-%d", time.gmtime(time.time() + utc_offset_s()))


def until_midnight_s() -> float:
    return DAY_S - (time.time() + utc_offset_s()) % DAY_S
