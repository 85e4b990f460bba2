"""A teacher looks at a student's saved notebooks. The student's rights read them, and nobody's
render them, so the student cannot choose the page's HTML."""

import json
from pathlib import Path
from typing import Any

from cluster_os import launch
from cluster_os.system import Refusal, read_json, run

from .gate_class import act
from .gate_course import FILES, NOBODY, ask
from .gate_users import Account, account_of

RENDERER = Path(__file__).parents[2] / "nbgrader/cluster_nbgrader/saved_notebook.py"
ENVIRONMENTS = Path("/run/cluster-os-environments/roles.json")


def python() -> str:
    """Only nbgrader's environment draws formulas."""
    known = read_json(ENVIRONMENTS) or {}
    for name in ("nbgrader", "jupyter"):
        if prefix := known.get(name, {}).get("prefix"):
            return f"{prefix}/bin/python"
    raise Refusal("The hub's environment is not ready on this node. Try again in a minute.")


def look(teacher: Account, request: dict[str, str]) -> Any:
    """Without a `path`, the list of the notebooks."""
    course, student, path = request["course"], request["student"], request["path"]
    action = f"look at {path[-56:]}" if path else "look"
    act({"action": action, "user": teacher.pw_name, "course": course, "student": student})
    asked = {"action": "saved-notebook" if path else "saved-notebooks"}
    found = ask(account_of(student, may_be_expired=True), FILES, request | asked)
    if not path:
        return found
    page = {"title": f"{student}: {path}, saved {found['saved']}", "notebook": found["notebook"]}
    rights: dict[str, Any] = {
        "user": NOBODY,
        "group": NOBODY,
        "extra_groups": [],
        "cwd": "/",
        "env": {},
    }
    program = python(), "-IB", launch.__file__, RENDERER
    return run(*program, stdin=json.dumps(page), encoding="utf-8", **rights)
