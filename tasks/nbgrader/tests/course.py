"""A course in a temporary folder, with the real nbgrader and the page's own actions.

A child process stands in for the job's sandbox and kernel; test/lab/course.test.ts has those.
"""

import ast
import csv
import importlib
import io
import json
import os
import pwd
import secrets
import shutil
import sys
import warnings
from contextlib import contextmanager, redirect_stderr
from datetime import datetime
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from zoneinfo import ZoneInfo

import pytest
from cluster_os import hand_in, submissions, times
from cluster_os.launch import load_package
from cluster_os.page_requests import Question

ROLE = Path(__file__).parents[1]
# nbgrader's settings name our classes by this package.
load_package(ROLE / "cluster_nbgrader")
importlib.import_module("cluster_nbgrader.quick_start").skip_package_imports()
MODULES = ["teacher", "long_work", "command", "student", "release.lifecycle", "release.preview"]
teacher, long_work, command, student, *_ = (
    importlib.import_module(f"cluster_nbgrader.{each}") for each in MODULES
)
jobs = importlib.import_module("cluster_nbgrader.grading.jobs")
tasks = importlib.import_module("cluster_nbgrader.grading.tasks")
transaction = importlib.import_module("cluster_nbgrader.book.transaction")

STUDENTS = ["lise", "max", "otto"]
RIGHT, WRONG = "def square(x): return x * x", "def square(x): return x + x"
TESTS = "### BEGIN HIDDEN TESTS\nassert square(-3) == 9\n### END HIDDEN TESTS"


def cell(name, source, kind="code", **marks):
    about = dict(grade=False, solution=False, locked=False, task=False, schema_version=3)
    metadata = {"nbgrader": about | marks | {"grade_id": name}} if marks else {}
    more = {"outputs": [], "execution_count": None} if kind == "code" else {}
    return {"cell_type": kind, "id": name, "source": source, "metadata": metadata, **more}


def cells(tests=TESTS, points=3, solution=RIGHT):
    """Two points by a test, and `points` by hand."""
    written = [cell("why", "Signs.", "markdown", grade=True, solution=True, points=points)]
    return [
        cell("intro", "Square it.", "markdown"),
        cell("answer", solution, solution=True),
        cell("tests", tests, grade=True, locked=True, points=2),
        *(written if points else []),
    ]


def notebook(listed):
    kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
    about = {"nbformat": 4, "nbformat_minor": 5, "metadata": {"kernelspec": kernel}}
    return json.dumps(about | {"cells": listed})


def outputs_of(source, names):
    outputs, printed = [], io.StringIO()
    try:
        with redirect_stderr(printed):
            tree = ast.parse(source)
            last = tree.body.pop() if tree.body and isinstance(tree.body[-1], ast.Expr) else None
            exec(compile(tree, "cell", "exec"), names)
            value = last and eval(compile(ast.Expression(last.value), "cell", "eval"), names)
        if value is not None:
            about = {"data": {"text/plain": repr(value)}, "metadata": {}, "execution_count": 1}
            outputs.append({"output_type": "execute_result", **about})
    except Exception as error:
        about = {"ename": type(error).__name__, "evalue": str(error), "traceback": []}
        outputs.append({"output_type": "error", **about})
    stream = {"output_type": "stream", "name": "stderr", "text": printed.getvalue()}
    return [stream] * bool(stream["text"]) + outputs


def in_child(work):
    with warnings.catch_warnings(action="ignore"):
        pid = os.fork()
    if pid:
        return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    code = 1
    try:
        code = work() or 0
    finally:
        os._exit(code)


@contextmanager
def run_here(self):
    request, log, result = (self.folder / each for each in ("request", "log", "result"))

    def run(task):
        os.chdir(task.folder)
        sys.path.insert(0, os.getcwd())
        warnings.simplefilter("always")
        warnings.showwarning = lambda *about: sys.stderr.write(warnings.formatwarning(*about[:4]))
        names = {}
        with result.open("w", buffering=1) as file:
            print([], file=file)
            for source in json.loads(request.read_text())["sources"]:
                print(json.dumps(outputs_of(source, names)), file=file)

    log.touch()
    for number in tasks.claimed_by("1_0", self.folder / tasks.CLAIMS, len(self.tasks)):
        tasks.copy_request(self.folder, task := self.tasks[number], request)
        in_child(partial(run, task))
        tasks.finish(self.folder / tasks.CLAIMS / str(number), "1_0", log, result)
    yield


class Course:
    def __init__(self, top):
        self.root, self.name = top / "physics/teachers", "ps1"
        self.outbound = top / "physics/handouts/.nbgrader/physics/outbound"
        self.root.mkdir(parents=True)

    def write(self, listed=None, **files):
        for name, content in {"p.ipynb": notebook(listed or cells()), **files}.items():
            (path := self.root / "source" / self.name / name).parent.mkdir(
                parents=True, exist_ok=True
            )
            path.write_bytes(content if isinstance(content, bytes) else content.encode())

    def press(self, action, **fields):
        """Gives the question, or else None. `answer` is the last result."""
        request = {"course": "physics", "name": self.name, "action": action} | fields
        try:
            if action in long_work.RUNS:
                app = command.course_app("physics", self.name)
                self.answer = long_work.RUNS[action](app, request | {"run": action})
            else:
                self.answer = teacher.ACTIONS[action](request)
        except Question as question:
            return question
        return None

    def do(self, action, **fields):
        """Agrees to a question, and gives its text."""
        if question := self.press(action, **fields):
            assert not self.press(action, **fields, confirmed=question.token)
        return "\n".join(question.lines) if question else ""

    def get(self, action, **fields):
        assert not self.press(action, **fields)
        return self.answer

    def nbgrader(self, *words):
        """Gives the command's exit code and log."""

        def run():
            transaction.connected.cache_clear()
            sys.stderr = (self.root / "log").open("w", buffering=1)
            sys.argv, os.getuid = ["nbgrader", *words, "--course=physics"], lambda: 1000
            try:
                command.main()
            except SystemExit as end:
                print(end.code, file=sys.stderr)
                return int(bool(end.code))

        return in_child(run), (self.root / "log").read_text()

    def hand_in(self, login, code=RIGHT, at="2027-01-10 12:00", edit=None, why="So.", **files):
        """`edit` changes the list of cells."""
        top = self.outbound / self.name
        given = {str(e.relative_to(top)): e.read_bytes() for e in top.rglob("*") if e.is_file()}
        own = json.loads(given["p.ipynb"])
        for each in own["cells"]:
            each["source"] = {"answer": code, "why": why}.get(each["id"]) or each["source"]
        (edit or list)(own["cells"])
        given |= {"p.ipynb": json.dumps(own), submissions.SECRET: secrets.token_hex(64)} | files
        stamp = f"{datetime.fromisoformat(at):{submissions.STAMP}}"
        folder = self.root.parent / f"submissions/{login}@1000/{self.name}+{stamp}"
        sizes = {}
        for name, content in ((k, each) for k, each in given.items() if each is not None):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            data = content if isinstance(content, bytes) else content.encode()
            sizes[name] = (folder / name).write_bytes(data)
        (folder / submissions.RECEIPT).write_text(json.dumps({"files": sizes}))

    def rows(self):
        return {each["login"]: each for each in self.get("assignment")["rows"]}

    def result(self, login):
        row = self.rows()[login]
        return row["score"], row["state"]

    def notes(self, login):
        return "; ".join(self.rows()[login]["notes"])

    def mark(self, login, points, name="why", comment=""):
        place = {"notebook": "p", "cell": name}
        answers = self.get("answers", **place, start="")["answers"]
        seen = next(each["seen"] for each in answers if each["login"] == login)
        fields = {"student": login, "points": str(points), "comment": comment, "seen": seen}
        assert self.get("mark", **place, **fields)["is_saved"]

    def download(self, form):
        return list(csv.DictReader(io.StringIO(self.get("marks", form=form))))

    def history(self):
        return self.get("history", name="", before="")["changes"]

    def undo(self, kind=""):
        """The last change of that kind."""
        entry = next(e for e in self.history() if kind in ("", e["kind"]) and not e["is_undone"])
        return self.do("undo", change=str(entry["id"]))


@contextmanager
def new_course():
    accounts = [pwd.struct_passwd((e, "x", 1000, 1000, e.title(), "/", "")) for e in STUDENTS]
    with TemporaryDirectory() as top, pytest.MonkeyPatch.context() as patch:
        stand_ins = {
            "GROUPS": Path(top),
            "students_of": lambda _: accounts,
            "check_teacher": lambda _: None,
            "own_courses": lambda *_: ["physics"],
        }
        ours = [each for name, each in sys.modules.items() if name.startswith("cluster_nbgrader")]
        for module in (hand_in, *ours):
            for name in stand_ins.keys() & vars(module).keys():
                patch.setattr(module, name, stand_ins[name])
        patch.setattr(submissions, "OWNER", os.getuid())
        patch.setattr(submissions, "SOCKET", Path(top, "none"))
        patch.setattr(times, "local_zone", lambda: ZoneInfo("Europe/Berlin"))
        patch.setattr(jobs.GradingJobs, "submitted", run_here)
        patch.setattr(jobs.GradingJobs, "cancel_spare_jobs", lambda _: None)
        # It starts a program that takes a second.
        patch.setattr(transaction.api, "get_alembic_version", lambda: "e43177bfe90b")
        patch.setenv("HOME", top)
        # `pip install --target` puts nbconvert's templates there.
        patch.setenv(
            "JUPYTER_PATH", str(Path(transaction.api.__file__).parents[1] / "share/jupyter")
        )
        patch.setenv("JUPYTER_CONFIG_PATH", str(ROLE / "config"))
        umask = os.umask(0o002)
        try:
            yield Course(Path(top))
        finally:
            os.umask(umask)
            shutil.rmtree(top, ignore_errors=True)


@pytest.fixture
def course():
    with new_course() as each:
        yield each


@pytest.fixture
def released(course):
    course.write()
    assert not course.do("release")
    return course
