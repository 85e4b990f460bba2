"""Slow reading of a disk, which must delay neither a controller's pass nor the users."""

import threading
import time
from collections.abc import Callable
from typing import Generic, TypeVar

from .system import succeeds

T = TypeVar("T")
# Repeats take at most a twentieth of the time.
PAUSE_FACTOR = 20


class Background(Generic[T]):
    """One run at a time, with idle I/O priority, which its child processes inherit."""

    def __init__(self) -> None:
        # Of the last run that succeeded.
        self.result: T | None = None
        self._thread: threading.Thread | None = None
        self._inputs: object = None
        self._ended, self._took = float("-inf"), 0.0

    def run_if_due(self, work: Callable[[], T], every_s: float, inputs: object = None) -> None:
        """New `inputs` make it due at once. Waits up to a second for a run that it starts."""
        if self._thread and self._thread.is_alive():
            return
        is_due = time.monotonic() - self._ended >= max(every_s, PAUSE_FACTOR * self._took)
        if is_due or inputs != self._inputs:
            self._inputs = inputs
            self._thread = threading.Thread(target=self._run, args=(work,), daemon=True)
            self._thread.start()
            self._thread.join(1)

    def forget(self) -> None:
        self.result, self._ended = None, float("-inf")

    def _run(self, work: Callable[[], T]) -> None:
        succeeds("ionice", "-c3", "-p", str(threading.get_native_id()))
        began = time.monotonic()
        try:
            self.result = work()
        finally:
            self._ended, self._took = time.monotonic(), time.monotonic() - began
