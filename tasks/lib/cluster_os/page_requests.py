"""For programs that the hub's gate runs as a user: one JSON request, and one answer."""

import hashlib
import json
import os
import sys
from collections.abc import Callable, Mapping
from pathlib import Path

from .system import Failure

# The fields of a form.
Request = dict[str, str]
Actions = dict[str, Callable[[Request], object]]


class Question(Exception):
    """The page shows `lines`, and repeats the request with `confirmed` if the user agrees."""

    def __init__(self, lines: list[str]) -> None:
        super().__init__("; ".join(lines))
        self.lines = lines
        self.token = hashlib.sha256(json.dumps(lines).encode()).hexdigest()
        self.answer = {"question": lines, "confirmed": self.token}


def confirm(request: Request, lines: list[str]) -> None:
    """Call it before a change, with its consequences. It asks again if they have changed since."""
    if lines and request.get("confirmed") != (question := Question(lines)).token:
        raise question


def in_home(typed: str) -> Path:
    """The path of a form's field. It starts at the home, with or without `~/`."""
    text = typed.strip()
    return Path.home() / (text[1:].lstrip("/") if text.partition("/")[0] == "~" else text)


def serve(actions: Mapping[str, Callable[[Request], object]]) -> None:
    os.umask(0o002)
    request = json.load(sys.stdin)
    try:
        reply = {"answer": actions[request["action"]](request)}
    except Question as question:
        reply = {"answer": question.answer}
    except (Failure, OSError) as error:
        reply = {"refused": str(error)}
    print(json.dumps(reply))
