"""On the node where a request for versions is made: finds the node that has the answer."""

import os
import pwd
import threading
from collections.abc import Callable
from datetime import datetime
from typing import Any

from cluster_os import wire
from cluster_os.system import Failure
from cluster_os.view import Node, Values, View

from ..restic import Backup, choose
from ..settings import PORT, Say
from . import holders

NONE_YET = "there is no version yet; the first is made some minutes after the cluster starts"


class Router:
    def __init__(self, current: Callable[[], View]) -> None:
        self._current = current
        # By uid, the restore that a page has started: `progress`, and then `done` or `error`.
        self._restores: dict[int, Values] = {}
        self._lock = threading.Lock()

    def _send(self, node: Node, request: Values, say: Say) -> Any:
        with wire.request(self._current(), node, PORT, request | {"versions": True}) as other:
            return other.result(say)

    def _all(self, uid: int, say: Say) -> list[tuple[Node, Values]]:
        """The oldest first."""
        nodes = holders.with_versions(self._current())
        found = [(n, e) for n in nodes for e in self._send(n, {"ask": "list", "uid": uid}, say)]
        return sorted(found, key=lambda each: datetime.fromisoformat(each[1]["time"]))

    def answer(self, request: Values, say: Say) -> Any:
        ask, view = request["ask"], self._current()
        if ask == "backup":
            if node := holders.holder(view):
                return self._send(node, request, say)
            raise Failure("no node can keep versions now; see: cluster-os status")
        if ask == "purge":
            return sum(self._send(node, request, say) for node in holders.with_versions(view))
        if ask == "page":
            return self._page(request, say)
        if ask == "start":
            return self._start(request | {"ask": "restore"})
        if ask not in ("list", "restore"):
            raise Failure("the request is not understood")
        found = self._all(request["uid"], say)
        if "path" not in request:
            return [each for _, each in found]
        node, version = chosen(found, str(request.get("at") or ""))
        if ask == "restore" and not request.get("at"):
            return self._restore_newest(request, say)
        return self._send(node, request | {"at": version["id"]}, say)

    def _restore_newest(self, request: Values, say: Say) -> Any:
        *others, last = holders.with_versions(self._current())
        for node in others:
            try:
                return self._send(node, request | {"at": ""}, say)
            except Failure as error:
                if "is not in the version" not in str(error):
                    raise
        return self._send(last, request | {"at": ""}, say)

    def _page(self, request: Values, say: Say) -> Values:
        """All that the hub's page shows. It reports the end of a restore once."""
        uid = request["uid"]
        with self._lock:
            if "progress" in (restore := self._restores.get(uid, {})):
                return {"restore": restore}
            self._restores.pop(uid, None)
        home, found = pwd.getpwuid(uid).pw_dir, self._all(uid, say)
        path = os.path.normpath(os.path.join(home, request.get("path") or ""))
        page: Values = {"restore": restore, "versions": [each for _, each in found], "path": path}
        try:
            is_there = any(each["id"] == request.get("at") for _, each in found)
            node, version = chosen(found, request["at"] if is_there else "")
            page |= {"version": version, "has_expired": bool(request.get("at")) and not is_there}
            page["tops"] = self._send(node, {"ask": "tops", "uid": uid}, say)
            asked = {"ask": "compare", "uid": uid, "at": version["id"], "path": path}
            return page | dict(self._send(node, asked, say))
        except Failure as error:
            return page | {"error": str(error)}

    def _start(self, request: Values) -> None:
        """It goes on when the user leaves the page."""
        uid = request["uid"]

        def say(line: str) -> None:
            self._restores[uid] = {"progress": line}

        def work() -> None:
            result: Values = {"error": "the restore was cut off"}
            try:
                result = {"done": self.answer(request, say)}
            except Failure as error:
                result = {"error": str(error)}
            finally:
                self._restores[uid] = result

        with self._lock:
            if "progress" in self._restores.get(uid, {}):
                raise Failure("another restore of yours is still running")
            say("starting")
        threading.Thread(target=work, daemon=True).start()


def chosen(found: list[tuple[Node, Values]], at: str) -> tuple[Node, Values]:
    if not found:
        raise Failure(NONE_YET)
    backups = [Backup(e["id"], datetime.fromisoformat(e["time"]), True, []) for _, e in found]
    backup = choose(backups, at, "version")
    return next(each for each in found if each[1]["id"] == backup.id)
