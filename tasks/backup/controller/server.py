"""Answers `cluster-os backup` on a Unix socket, and passes it on to the node with the data."""

import pwd
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from cluster_os import wire
from cluster_os.system import Failure
from cluster_os.view import Node, Values, View

from . import keys, parts, recover, restore, skipped
from .jobs import Jobs
from .restic import choose, opened
from .settings import PORT, RUN, Say, Target, has_target, target_of
from .versions import reading
from .versions.keeper import Keeper
from .versions.routing import Router

SOCKET = RUN / "user.sock"
FOR_USERS = ("list", "restore", "page", "start", "tops", "compare")
# Each holds the repository's index in memory.
MAX_READERS = 4
START_S = 30
# For the same user's last request.
TURN_S = 20


class Server:
    def __init__(self, current: Callable[[], View], jobs: Jobs, keeper: Keeper) -> None:
        self._current, self._jobs, self._keeper = current, jobs, keeper
        self._router = Router(current)
        self._readers = threading.Semaphore(MAX_READERS)
        self._users: dict[int, threading.Lock] = {}
        listener = wire.Server(current, self._route)
        listener.listen_on_mesh(PORT)
        listener.listen_here(SOCKET, 0o666)

    def _route(self, connection: wire.Connection, request: Values) -> Any:
        def say(line: str) -> None:
            # Ctrl-C ends a restore. Other work goes on without its caller.
            with suppress(*([] if request["ask"] in FOR_USERS else [OSError])):
                connection.send({"progress": line})

        # The hub's gate asks as root, for a user.
        if request.get("uid") == 0 and "for" in request:
            request["uid"] = int(request.pop("for"))
        if request.get("uid") and (request.get("ask") not in FOR_USERS or "target" in request):
            raise Failure("only the operator can do that; users can list and restore")
        view = self._current()
        if request["ask"] == "part":
            return parts.answer(view, connection, request["role"], request["verb"])
        is_local = connection.socket.family == socket.AF_UNIX
        is_reading = request["ask"] in FOR_USERS and "target" not in request
        if request.get("versions") or (is_reading and not has_target(view)):
            return (self._router.answer if is_local else self._of_versions)(request, say)
        # `setup` and `recover` bring one that is not configured yet.
        target = Target(**request["target"]) if "target" in request else target_of(view)
        if is_local:
            with wire.request(view, self._node_of(target), PORT, request) as other:
                return other.result(say)
        if request["ask"] not in FOR_USERS:
            return self._operate(request, target, say)
        with self._turn_of(request["uid"]):
            return self._look_up(request, target, say)

    @contextmanager
    def _turn_of(self, uid: int) -> Iterator[None]:
        own = self._users.setdefault(uid, threading.Lock())
        if not own.acquire(timeout=TURN_S):
            raise Failure("another request of yours is still running")
        try:
            with self._readers:
                yield
        finally:
            own.release()

    def _of_versions(self, request: Values, say: Say) -> Any:
        keeper, ask = self._keeper, request["ask"]
        if ask == "backup":
            return keeper.make(say)
        if ask == "purge":
            return keeper.purge()
        if ask == "tops":
            return reading.tops_of(pwd.getpwuid(request["uid"]), keeper.store.top)
        if "path" not in request:
            return reading.listed(keeper.store)
        with self._turn_of(request["uid"]):
            return reading.answer(keeper, request, say)

    def _node_of(self, target: Target) -> Node:
        """`setup` asks once the agent shows all nodes ready, and this view lags behind that."""
        for _ in range(START_S):
            if not target.is_starting(self._current()):
                break
            time.sleep(1)
        return target.node(self._current())

    def _operate(self, request: Values, target: Target, say: Say) -> Any:
        ask, at = request["ask"], request.get("at", "")
        if ask in ("backup", "check"):
            result = self._jobs.run(ask, self._current(), target, say)
            if ask == "check":
                say(self._jobs.run("restore-test", self._current(), target, say))
            return result
        with opened(target, may_create=ask == "setup") as repository:
            if ask == "setup":
                return len(repository.backups())
            if ask in ("add-key", "remove-keys"):
                with self._jobs.turn("change of the password", say):
                    if ask == "add-key":
                        return keys.add(repository, request["password"])
                    return keys.remove_others(repository)
            backup = recover.chosen(backups := repository.backups(), at)
            with self._jobs.turn("recovery", say) as report:
                if ask == "prepare":
                    if backup != backups[-1]:
                        say(f"there are newer backups, up to {backups[-1]}")
                    is_foreign = request.get("foreign") is True
                    return recover.prepare(self._current(), repository, backup, report, is_foreign)
                if ask == "load":
                    return recover.load(self._current, repository, backup, report)
        raise Failure("the request is not understood")

    def _look_up(self, request: Values, target: Target, say: Say) -> Any:
        for lines in skipped.in_last_backup(target, request["uid"]).values():
            for line in lines:
                say(f"the last backup skipped {line}")
        with opened(target) as repository:
            backups = repository.backups()
            if "path" not in request:
                return [
                    {"id": e.id[:8], "time": e.time.isoformat(), "complete": e.complete}
                    for e in backups
                ]
            backup = choose(backups, str(request.get("at", "")))
            reader = restore.home_reader(request["uid"])
            if request["ask"] == "list":
                say(f"in the backup {backup}:")
                return restore.listing(
                    restore.find(repository, backup, reader, request["path"]), say
                )
            folders = [each["path"] for each in parts.folders_of(self._current())]
            return restore.restore(repository, backup, reader, folders, request, say)
