"""A notebook's parameters, and the values that a user gives them."""

import ast
import itertools
import json
import math
import re
from typing import Any

from cluster_os.system import Failure

MAX_TASKS = 1000
# In Python or R.
ASSIGNMENT = re.compile(r"(?m)^([^\W\d][\w.]*)[ \t]*(?::[^=\n]+)?(?:=(?!=)|<-)[ \t]*(.*)")
CONSTANTS = {"TRUE": True, "FALSE": False, "NULL": None}
Values = dict[str, Any]


def parameters_of(notebook: dict[str, Any]) -> dict[str, str]:
    """Each name that the first cell with the tag `parameters` sets, and the rest of its line."""
    for cell in notebook["cells"]:
        if "parameters" in cell.get("metadata", {}).get("tags", []):
            return dict(ASSIGNMENT.findall("".join(cell["source"])))
    return {}


def values_of(name: str, text: str) -> list[Any]:
    """Nothing is guessed: a word without quotes might be a number's typo, or a variable."""
    try:
        listed = ast.parse(f"[{text}\n]", mode="eval").body
        if isinstance(listed, ast.List):
            values = [
                CONSTANTS[each.id] if isinstance(each, ast.Name) else ast.literal_eval(each)
                for each in listed.elts
            ]
            if values and json.loads(json.dumps(values, allow_nan=False)) == values:
                return values
    except (SyntaxError, ValueError, TypeError, KeyError, RecursionError, MemoryError):
        pass
    raise Failure(
        f"{name}: give numbers, text in quotes, True, False, None or lists, with commas"
        ' between them, such as 0.1, 0.5 or "red", "blue"'
    )


def tasks_of(typed: dict[str, str]) -> list[Values]:
    """Every combination. A parameter without values keeps that of its cell."""
    lists = {name: values_of(name, text) for name, text in typed.items() if text.strip()}
    if (count := math.prod(map(len, lists.values()))) > MAX_TASKS:
        raise Failure(f"these values make {count:,} combinations; the most is {MAX_TASKS:,}")
    return [dict(zip(lists, each, strict=True)) for each in itertools.product(*lists.values())]


def label_of(values: Values) -> str:
    return ", ".join(f"{name}={value!r}" for name, value in values.items())
