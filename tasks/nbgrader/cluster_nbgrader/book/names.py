"""Assignments' names and published files. Receipts and students' folders keep the name that an assignment had."""

import hashlib
import re
from pathlib import Path

from cluster_os.hand_in import GROUPS
from cluster_os.system import Failure, read_json

# nbgrader puts the name into patterns for files.
NAME = re.compile(r"\w[\w .-]{0,63}")


def checked(name: str) -> str:
    if not NAME.fullmatch(name):
        raise Failure("an assignment's name has up to 64 letters, digits, spaces, dots and hyphens")
    return name


def exchange_of(course: str) -> Path:
    return GROUPS / course / "handouts/.nbgrader" / course


def feedback_file(course: str, secret: str, notebook: str) -> Path:
    """As nbgrader names it: by a secret of the submission, in a folder that students cannot list."""
    digest = hashlib.md5((secret + notebook).encode()).hexdigest()
    return exchange_of(course) / "feedback" / f"{digest}.html"


def names_file(course: str) -> Path:
    return exchange_of(course) / "names-v1.json"


def present_names(course: str) -> dict[str, str]:
    """By each former name."""
    return dict(read_json(names_file(course)) or {})


def names_of(course: str, name: str) -> list[str]:
    """The present one first."""
    return [name, *(old for old, new in present_names(course).items() if new == name)]
