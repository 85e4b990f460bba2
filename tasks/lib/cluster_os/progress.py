"""Sizes and estimates for lines of progress."""

import time


def size_text(count: float, mib_decimals: int = 1) -> str:
    return f"{count / 2**20:.{mib_decimals}f} MiB" if count < 2**30 else f"{count / 2**30:.1f} GiB"


def left_text(seconds: float) -> str:
    """The end of a line. Empty without an estimate."""
    if seconds <= 0:
        return ""
    span = f"{seconds // 60 + 1:.0f} min" if seconds < 7200 else f"{seconds / 3600:.0f} h"
    return f", about {span} left"


def estimate(done: float, total: float, began: float) -> str:
    """`began` is on the monotonic clock."""
    return left_text(done and (time.monotonic() - began) * (total - done) / done)
