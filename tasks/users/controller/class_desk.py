"""Takes teachers' and users' requests, and holds each answer until this node's accounts have the change."""

import json
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from threading import RLock

from cluster_os import class_changes
from cluster_os.page_requests import Question, Request
from cluster_os.system import Failure, read_json, write_file
from cluster_os.view import Values

from . import folder_actions
from .class_actions import ACTIONS
from .classes import Classes
from .store import Store
from .survey import User

APPLY_S = 30
DELAYED = "The accounts get this change later, as the cluster is busy or paused."


@dataclass
class ClassDesk:
    store: Store
    # Guards the store.
    lock: RLock
    # Passes a change of the store on to other nodes.
    spread: Callable[[], None]
    # The configuration's, as they were last applied.
    users: list[User] = field(default_factory=list)

    def classes(self) -> Classes:
        return Classes(self.users, self.store)

    def changes(self, users: list[User]) -> Values:
        with self.lock:
            return Classes(users, self.store).changes()

    def publish(self, changes: Values) -> None:
        write_file(class_changes.PUBLISHED, json.dumps(changes, sort_keys=True))

    def answer(self, request: Request) -> object:
        def act(classes: Classes) -> object:
            if (course := request["course"]) not in classes.courses:
                raise Failure(f"The course {course} is not on this node yet. Try again in a minute")
            return ACTIONS[request["action"]](classes, course, request)

        return self.change(act)

    def answer_user(self, uid: int | None, request: Request) -> object:
        """About shared folders. `uid`: the caller's, if that is a user of the cluster."""
        if request.get("action") == "share":
            request = request | {"on_disk": " ".join(folder_actions.names_on_disk())}

        def act(classes: Classes) -> object:
            me = next((user for user in classes.users if user["uid"] == uid), None)
            if me is None:
                raise Failure("only a user of the cluster can share folders")
            return folder_actions.ACTIONS[request["action"]](classes, me, request)

        return self.change(act)

    def change(self, act: Callable[[Classes], object]) -> object:
        with self.lock:
            before = self.store.records
            try:
                answer = act(self.classes())
            except Question as question:
                return question.answer
            if self.store.records == before:
                return answer
        self.spread()
        return [*answer, DELAYED] if not self.is_applied() and isinstance(answer, list) else answer

    def is_applied(self) -> bool:
        deadline = time.monotonic() + APPLY_S
        while read_json(class_changes.PUBLISHED) != self.changes(self.users):
            if time.monotonic() > deadline:
                return False
            time.sleep(0.2)
        return True
