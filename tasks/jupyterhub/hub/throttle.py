"""Slows the guessing of passwords, for each account and each address."""

import math

FREE_PER_ACCOUNT = 5
FREE_PER_ADDRESS = 30
MAX_DELAY_S = 60
FORGET_S = 900
MAX_ENTRIES = 50_000


class Throttle:
    """A whole class may share an address. So an address with many failures is not shut out: it
    loses its free tries, and an account without failures can still log in from it."""

    def __init__(self) -> None:
        # The number of failures and the time of the last, with the oldest first.
        self._failures: dict[tuple[str, str], tuple[int, float]] = {}

    def _recent(self, key: tuple[str, str], now: float) -> tuple[int, float]:
        count, at = self._failures.get(key, (0, -math.inf))
        return (count, at) if now - at < FORGET_S else (0, -math.inf)

    def attempt(self, name: str, address: str, now: float) -> int:
        """The seconds to wait, or 0. An attempt counts as failed at once, so parallel ones gain nothing."""
        count, at = self._recent(("account", name), now)
        delay_s = 0 if count < FREE_PER_ACCOUNT else min(4 << count - FREE_PER_ACCOUNT, MAX_DELAY_S)
        if self._recent(("address", address), now)[0] >= FREE_PER_ADDRESS:
            delay_s = max(delay_s, min(15 * count, MAX_DELAY_S))
        if now < at + delay_s:
            return math.ceil(at + delay_s - now)
        self._count(("account", name), now)
        return 0

    def succeeded(self, name: str) -> None:
        self._failures.pop(("account", name), None)

    def failed(self, address: str, now: float) -> None:
        self._count(("address", address), now)

    def _count(self, key: tuple[str, str], now: float) -> None:
        count = self._recent(key, now)[0]
        self._failures.pop(key, None)
        self._failures[key] = count + 1, now
        if len(self._failures) > MAX_ENTRIES:
            del self._failures[next(iter(self._failures))]
