"""Chooses the Python of a project that names only a range, as pyproject.toml does."""

import re
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, cast

from cluster_os.system import Refusal

from .job import read_settings, read_toml, value_at

if TYPE_CHECKING:
    from packaging.specifiers import SpecifierSet

Version = tuple[int, ...]
# The first is PYTHON in commands/recipe.ts. The newest lack wheels of many pinned packages.
PREFERRED: list[Version] = [(3, 12), (3, 13), (3, 11), (3, 14), (3, 10), (3, 9), (3, 8)]
# Two numbers stand for the newest release of that series.
NEWEST_PATCH = 999
HINT = "correct requires-python"


def numbers(text: str) -> Version:
    return tuple(map(int, text.split(".")))


def dotted(version: Version) -> str:
    return ".".join(map(str, version))


def required_by_backend(folder: Path) -> str:
    """Poetry's `python` or setuptools' `python_requires`, in the syntax of PEP 440."""
    poetry = value_at(read_toml(folder / "pyproject.toml"), "tool.poetry.dependencies.python")
    setuptools = "\n".join(read_settings(folder / name) for name in ("setup.cfg", "setup.py"))
    found = re.search(r"""\bpython_requires\s*=\s*["']?([^"'\n]*)""", setuptools)
    text = str(poetry or (found[1] if found else "")).partition("|")[0].strip().replace("^", ">=")
    text = re.sub(r"^~?(\d+\.\d+)[.\d*]*$", r"==\1.*", text)
    # Both accept more than PEP 440, such as `>=3.8 <3.12` and `>=3.6.*`.
    return ",".join(re.findall(r"[=!]=\s*[\d.]*\d(?:\.\*)?|(?:~=|[<>]=?)\s*[\d.]*\d", text))


def specifiers_of(required: str) -> "SpecifierSet":
    # Few systems have the library by itself, but an export needs pip, which has a copy.
    for name in ("packaging", "pip._vendor.packaging"):
        with suppress(ImportError):
            library = import_module(f"{name}.specifiers")
            break
    else:
        raise Refusal("its export needs pip", "apt install python3-pip")
    try:
        return cast("SpecifierSet", library.SpecifierSet(required))
    except ValueError as error:
        raise Refusal(f"{required} is not a range of versions", HINT) from error


def satisfies(version: Version, required: str) -> bool:
    return dotted((*version, NEWEST_PATCH)[:3]) in specifiers_of(required)


def pinned_in(*folders: Path) -> list[Version]:
    """The series that their .python-version files name."""
    found = (re.search(r"\b3\.\d+", read_settings(each / ".python-version")) for each in folders)
    return [numbers(each[0]) for each in found if each]


def choose(required: str, pinned: list[Version], of_lock: str = "") -> Version:
    """A lock's range also covers the other members of a workspace, but may be out of date."""
    named = sorted(numbers(text) for text in re.findall(r"\d+(?:\.\d+)+", required))
    candidates = [*pinned, *PREFERRED, *(each[:2] for each in named)]
    candidates += [(*each, 0, 0)[:3] for each in named]
    fitting = [each for each in candidates if satisfies(each, required)]
    if not fitting:
        raise Refusal(f"no Python satisfies {required}", HINT)
    return next((each for each in fitting if satisfies(each, of_lock)), fitting[0])
