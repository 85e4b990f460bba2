"""The notebook of a new assignment: one example of each kind of cell."""

import json


def cell(kind: str, name: str, source: str, **marks: object) -> dict[str, object]:
    flags = {"grade": False, "solution": False, "locked": False, "task": False}
    about = {"nbgrader": flags | marks | {"grade_id": name, "schema_version": 3}} if marks else {}
    code: dict[str, object] = {"outputs": [], "execution_count": None} if kind == "code" else {}
    return {"cell_type": kind, "id": name, "metadata": about, "source": source, **code}


SOLUTION = """def square(x):
    ### BEGIN SOLUTION
    return x * x
    ### END SOLUTION"""
TESTS = """assert square(2) == 4
### BEGIN HIDDEN TESTS
assert square(-3) == 9
### END HIDDEN TESTS"""
CELLS = [
    cell("markdown", "first", "## Question 1\n\nWrite a function that returns $x^2$."),
    cell("code", "square", SOLUTION, solution=True),
    cell("code", "square-tests", TESTS, grade=True, locked=True, points=2),
    cell("markdown", "second", "## Question 2\n\nWhy is $x^2 \\geq 0$ for every real $x$?"),
    cell(
        "markdown",
        "why",
        "Equal signs give a positive product.",
        grade=True,
        solution=True,
        points=3,
    ),
]
KERNEL = {"name": "python3", "display_name": "Python 3", "language": "python"}
NOTEBOOK = json.dumps(
    {"nbformat": 4, "nbformat_minor": 5, "metadata": {"kernelspec": KERNEL}, "cells": CELLS},
    indent=1,
)
