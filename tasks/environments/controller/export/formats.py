"""Writes the two formats that `cluster-os env` reads."""

import json
import re

from .pythons import Version, dotted

PYPI = "https://pypi.org/simple"
HASH = re.compile(r"\s+--hash=\S+")
# An option, a local path or a repository.
NEEDS_NO_HASH = re.compile(r"^[-./]|(^|@ )(git\+|file:)")


def environment_yml(python: Version, pip: list[str]) -> str:
    """JSON is YAML too."""
    dependencies = [f"python={dotted(python)}", {"pip": with_all_hashes_or_none(pip)}]
    return json.dumps({"dependencies": dependencies}, ensure_ascii=False)


def explicit_lock(conda: list[str], pip: list[str]) -> str:
    pip_lines = [f"# pip {line}" for line in with_all_hashes_or_none(pip)]
    return "\n".join(["@EXPLICIT", *conda, *pip_lines])


def with_all_hashes_or_none(lines: list[str]) -> list[str]:
    """pip refuses a mixture, and some indexes list no hashes."""
    if all(HASH.search(line) or NEEDS_NO_HASH.search(line) for line in lines):
        return lines
    return [HASH.sub("", line) for line in lines]
