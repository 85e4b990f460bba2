"""What the hub gets from its node: the settings, and the answers of the gate."""

import asyncio
import json
import time
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

from tornado import web

AT_START = json.loads(Path("/secret/settings.json").read_text())
# The gate takes 96 requests at once. Those that may hang on SLURM or on /shared must not hold up logins.
COUNTS = {"job": 20, "report": 16, "disk": 2, "keys": 4, "login": 16, "teacher": 6, "student": 8}
COUNTS |= {"restore": 4, "class": 4, "pool": 3}
# Handing in never waits for other students' pages, as its time counts.
SLOTS = {kind: asyncio.Semaphore(count) for kind, count in (COUNTS | {"hand-in": 16}).items()}
MAX_ANSWER = 2**23
# A page that has all else waits this long for a part that may be slow. Its next refresh shows that.
EXTRA_WAIT_S = 0.3


def node_file(name: str) -> dict[str, Any]:
    """One that the node's controller keeps current. Empty until it has written it."""
    path = Path("/etc/accounts", name)
    return dict(json.loads(path.read_text())) if path.exists() else {}


class Settings:
    """Read them at each use: those in the controller's LIVE change while the hub runs."""

    def __getitem__(self, key: str) -> Any:
        return (AT_START | node_file("settings-v1.json"))[key]

    def get(self, key: str, default: object = None) -> Any:
        try:
            return self[key]
        except KeyError:
            return default


SETTINGS = Settings()


class ErrorPage(web.HTTPError):
    """Its text is shown to the user, on whichever page they are."""

    def __init__(self, text: str, status: int = 400) -> None:
        super().__init__(status, "%s", text)
        self.jupyterhub_message = text


def slot_of(request: dict[str, Any]) -> asyncio.Semaphore:
    if request.get("report") == "disk":
        return SLOTS["disk"]
    if request["ask"] == "student":
        return SLOTS[
            "hand-in" if request["student"]["action"] in ("submit", "hand-in") else "student"
        ]
    kinds = ("job", "report", "keys", "teacher", "restore", "class", "pool")
    return SLOTS[next((key for key in kinds if key in request), "login")]


async def gate(**request: object) -> Any:
    """Asks tasks/jupyterhub/controller/gate.py on this node. RuntimeError: it has refused."""
    try:
        async with slot_of(request):
            reader, writer = await asyncio.open_unix_connection("/gate/socket", limit=MAX_ANSWER)
            try:
                writer.write(json.dumps(request).encode() + b"\n")
                reply = json.loads(await reader.readline())
            finally:
                writer.close()
    except (OSError, ValueError) as error:
        raise RuntimeError(f"the gate does not answer: {error}") from error
    if "refused" in reply:
        raise RuntimeError(reply["refused"])
    return reply["answer"]


class Cache:
    """Answers that many pages share. One that is slow goes on in the background."""

    def __init__(self) -> None:
        self._entries: dict[object, tuple[float, dict[str, Any]]] = {}
        self._running: dict[object, asyncio.Future[None]] = {}

    async def get(
        self, key: object, fetch: Callable[[], Awaitable[Any]], max_age_s: float, wait_s: float = 8
    ) -> dict[str, Any]:
        """With `value` and its time `at`, or with `error`. Empty while there is neither yet."""
        now = time.time()
        self._entries = {k: each for k, each in self._entries.items() if each[0] + 3600 > now}
        if key not in self._running and self._entries.get(key, (0, {}))[0] <= now:
            self._running[key] = asyncio.ensure_future(self._fetch(key, fetch, max_age_s))
        if running := self._running.get(key):
            await asyncio.wait([running], timeout=wait_s)
        return self._entries.get(key, (0, {}))[1]

    async def _fetch(self, key: object, fetch: Callable[[], Awaitable[Any]], age_s: float) -> None:
        try:
            entry = {"value": await fetch(), "at": time.time()}
        except RuntimeError as error:
            entry, age_s = {"error": str(error)}, min(age_s, 20)
        finally:
            del self._running[key]
        self._entries[key] = time.time() + age_s, entry

    def forget(self, key: object) -> None:
        self._entries.pop(key, None)


CACHE = Cache()


async def report(name: str, max_age_s: float, user: str = "", wait_s: float = 8) -> dict[str, Any]:
    """One of tasks/jupyterhub/controller/gate_reports.py."""
    return await CACHE.get(
        (name, user), lambda: gate(ask="report", report=name, user=user), max_age_s, wait_s
    )
