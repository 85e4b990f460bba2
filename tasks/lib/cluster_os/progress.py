"""Sizes and estimates for lines of progress."""

import time

UNITS = ("B", "KiB", "MiB", "GiB", "TiB")


def size_text(count: float) -> str:
    """As the commands print a size. A test compares it with their shared/text/size.ts."""
    power = min(max(int(count).bit_length() - 1, 0) // 10, len(UNITS) - 1)
    rounded = int(count / 1024**power * 10 + 0.5) / 10
    return f"{rounded:.{min(power, 1)}f} {UNITS[power]}"


def left_text(seconds: float) -> str:
    """The end of a line. Empty without an estimate."""
    if seconds <= 0:
        return ""
    span = f"{seconds // 60 + 1:.0f} min" if seconds < 7200 else f"{seconds / 3600:.0f} h"
    return f", about {span} left"


def estimate(done: float, total: float, began: float) -> str:
    """`began` is on the monotonic clock."""
    return left_text(done and (time.monotonic() - began) * (total - done) / done)
