"""Chooses the Python of a project that names only a range, as pyproject.toml does."""

import re
from pathlib import Path

from cluster_os.system import Refusal

from .job import read_settings

Version = tuple[int, ...]
# The first is PYTHON in commands/recipe.ts. The newest lack wheels of many pinned packages.
PREFERRED: list[Version] = [(3, 12), (3, 13), (3, 11), (3, 14), (3, 10), (3, 9), (3, 8)]
# Two numbers stand for the newest release of that series.
NEWEST_PATCH = 999
CLAUSE = re.compile(r"(~=|[<>!=]=|[<>])\s*(\d+(?:\.\d+)*)(\.\*)?")


def numbers(text: str) -> Version:
    return tuple(map(int, text.split(".")))


def dotted(version: Version) -> str:
    return ".".join(map(str, version))


def required_by(toml: str) -> str:
    found = re.search(r"""(?m)^[ \t]*(?:project\.)?requires-python\s*=\s*["']([^"']*)""", toml)
    return found[1] if found else ""


def required_by_backend(settings: str) -> str:
    """setuptools' `python_requires`, or Poetry's `python` in the syntax of PEP 440."""
    found = re.search(r"""(?m)(?:\bpython_requires|^python)\s*=\s*["']?([^"'|\n]*)""", settings)
    required = found[1].replace("^", ">=") if found else ""
    return re.sub(r"^~?(\d+\.\d+)[.\d*]*$", r"==\1.*", required)


def satisfies(version: Version, required: str) -> bool:
    """By PEP 440, for final releases."""
    full = (*version, NEWEST_PATCH)[:3]
    for operator, text, wildcard in CLAUSE.findall(required):
        given = numbers(text)
        bound = (*given, 0, 0)[:3]
        is_equal = full[: len(given)] == given if wildcard else full == bound
        results = {
            "==": is_equal,
            "!=": not is_equal,
            ">=": full >= bound,
            "<=": full <= bound,
            ">": full > bound,
            "<": full < bound,
            "~=": full >= bound and full[: len(given) - 1] == given[:-1],
        }
        if not results[operator]:
            return False
    return True


def pinned_in(*folders: Path) -> list[Version]:
    """The series that their .python-version files name."""
    found = (re.search(r"\b3\.\d+", read_settings(each / ".python-version")) for each in folders)
    return [numbers(each[0]) for each in found if each]


def choose(required: str, pinned: list[Version], of_lock: str = "") -> Version:
    """A lock's range also covers the other members of a workspace, but may be out of date."""
    named = [numbers(text) for _, text, _ in CLAUSE.findall(required)]
    candidates = [*pinned, *PREFERRED, *(each[:2] for each in named)]
    candidates += [(*each, 0, 0)[:3] for each in named]
    fitting = [each for each in candidates if len(each) > 1 and satisfies(each, required)]
    if not fitting:
        raise Refusal(f"no Python satisfies {required}", "correct requires-python")
    return next((each for each in fitting if satisfies(each, of_lock)), fitting[0])
