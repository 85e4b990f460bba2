"""Every role's program starts through the launcher, whatever the caller's environment holds."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

TASKS = Path(__file__).parents[2]
CONTROLLERS = sorted(path.parent.name for path in TASKS.glob("*/controller"))
# conda and solver need py-rattler, which a build installs.
PROBE = """
import importlib, pkgutil, controller
for found in pkgutil.walk_packages(controller.__path__, "controller."):
    if not found.name.endswith(("__main__", ".conda", ".solver")):
        importlib.import_module(found.name)
print(__import__("cluster_os").__file__)
"""


def launch(path, *words, **options):
    argv = [TASKS / "lib/launch", path, *words]
    return subprocess.run(argv, capture_output=True, text=True, check=False, **options)


@pytest.mark.parametrize("role", CONTROLLERS)
def test_every_module_of_a_controller_imports_and_leaves_no_compiled_file(role, tmp_path):
    copy = tmp_path / role
    shutil.copytree(TASKS / role, copy, ignore=shutil.ignore_patterns("__pycache__"))
    (copy / "controller/__main__.py").write_text(PROBE)
    ended = launch(copy / "controller")
    assert (ended.stderr, ended.stdout) == ("", f"{TASKS}/lib/cluster_os/__init__.py\n")
    assert not list(copy.rglob("*.pyc"))


@pytest.mark.parametrize(
    ("role", "words", "message"),
    [
        ("apps", ["what"], "usage: run"),
        ("backup", [], "CLUSTER_OS_ROLE"),
        ("live", ["what"], "usage: run"),
        ("monitoring", ["what"], "usage: cluster-os monitoring"),
        ("nbgrader", [], "CLUSTER_OS_ROLE"),
        ("netboot", ["what"], "usage: run"),
        ("slurm", [], "CLUSTER_OS_ROLE"),
        ("tools", [], "CLUSTER_OS_ROLE"),
    ],
)
def test_a_controller_reaches_its_arguments_or_its_loop(role, words, message):
    ended = launch(TASKS / role / "controller", *words, env={"PATH": os.defpath})
    assert message in ended.stderr.splitlines()[-1]


def test_the_callers_modules_and_the_roles_other_files_are_not_imported(tmp_path):
    (tmp_path / "controller").mkdir()
    (tmp_path / "controller/__init__.py").touch()
    (tmp_path / "controller/verb.py").write_text("import json, sys; print(*sys.argv[1:])")
    for name in ("json.py", "controller/json.py", "sitecustomize.py"):
        (tmp_path / name).write_text("raise SystemExit('shadowed')")
    env = {"PATH": os.defpath, "PYTHONPATH": str(tmp_path), "PYTHONHOME": str(tmp_path)}
    ended = launch("controller/verb.py", "a b", "-c", cwd=tmp_path, env=env)
    assert (ended.stderr, ended.stdout) == ("", "a b -c\n")


def test_every_controller_is_a_package_that_its_role_starts_by_the_launcher():
    for path in TASKS.glob("*/role.yml"):
        if named := re.search(r"(?m)^controller: (\S+)", path.read_text()):
            assert re.search(r'launch"? "\S+/controller"', path.with_name(named[1]).read_text())
            assert path.with_name("controller").joinpath("__init__.py").exists()


@pytest.mark.parametrize("module", ["runs.py", "student.py"])
def test_nbgraders_programs_for_the_hub_read_their_request(module):
    ended = launch(TASKS / "nbgrader/cluster_nbgrader" / module, input='{"action": "what"}')
    assert ended.stderr.splitlines()[-1] == "KeyError: 'what'"
