"""Assignments' names, and where their published files lie."""

import hashlib
import re
from pathlib import Path

from cluster_os.submissions import outbound_of, present_names
from cluster_os.system import Failure

# nbgrader puts the name into patterns for files.
NAME = re.compile(r"\w[\w .-]{0,63}")


def checked(name: str) -> str:
    if not NAME.fullmatch(name):
        raise Failure("an assignment's name has up to 64 letters, digits, spaces, dots and hyphens")
    return name


def exchange_of(course: str) -> Path:
    return outbound_of(course).parent


def feedback_file(course: str, secret: str, notebook: str) -> Path:
    """As nbgrader names it: by a secret of the submission, in a folder that students cannot list."""
    digest = hashlib.md5((secret + notebook).encode()).hexdigest()
    return exchange_of(course) / "feedback" / f"{digest}.html"


def names_of(course: str, name: str) -> list[str]:
    """The present one first."""
    return [name, *(old for old, new in present_names(course).items() if new == name)]
