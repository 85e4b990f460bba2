"""A site's roles, as docs/extend/services.md shows them, with the library installed as on a node."""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import textwrap
import venv
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PAGE = (ROOT / "docs/extend/services.md").read_text()
SECTION = PAGE.partition("### A controller with tests")[2].partition("\n### ")[0]
# Each block of code, with the last name before it.
BLOCKS = re.findall(r"`([^`]+)`:\n\n((?:    .*\n|\n)+)", SECTION)


@pytest.fixture
def example(tmp_path):
    for name, text in BLOCKS[:-1]:
        (tmp_path / "peers" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "peers" / name).write_text(textwrap.dedent(text))
    return tmp_path / "peers"


def installed(run):
    """Points this program at a Python that has the library."""
    venv.create(top := run.parent.with_name("node"), symlinks=True)
    next(top.glob("lib/*/site-packages")).joinpath("cluster_os").symlink_to(
        ROOT / "tasks/lib/cluster_os"
    )
    run.write_text(run.read_text().replace("/usr/bin/python3", f"{top}/bin/python"))
    run.chmod(0o755)
    return run


def test_the_examples_tests_pass_and_leave_no_file(example):
    before = set(example.rglob("*"))
    words = BLOCKS[-1][1].split()[1:]
    path = os.pathsep.join([str(ROOT / "tasks/lib"), str(Path(pytest.__file__).parents[1])])
    env = {"PYTHONPATH": path, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    output = subprocess.check_output([sys.executable, *words], cwd=example, env=env, text=True)
    assert "2 passed" in output
    assert set(example.rglob("*")) == before


def test_the_example_answers_the_agent(example, tmp_path):
    env = {"CLUSTER_OS_ROLE": "peers", "CLUSTER_OS_CONTROLLERS": str(tmp_path)}
    view = {"version": 1, "role": "peers", "node": "a", "published": {"peers": {}}, "servers": None}
    view["nodes"] = [{"id": "a", "name": "pc1", "ipv4": "10.1.0.1"}]
    with socket.create_server(str(tmp_path / "peers.sock"), family=socket.AF_UNIX) as agent:
        agent.settimeout(120)
        with subprocess.Popen([installed(example / "run")], env=env) as controller:
            try:
                with agent.accept()[0] as connection:
                    connection.sendall(json.dumps(view).encode() + b"\n")
                    answer = json.loads(connection.makefile().readline())
            finally:
                controller.kill()
    assert (answer["state"], answer["message"]) == ("working", "waiting for a second node")
    assert not list(example.rglob("*.pyc"))


def test_a_copy_of_shared_runs_under_its_own_name(tmp_path):
    copy = shutil.copytree(ROOT / "tasks/shared", tmp_path / "scratch")
    (copy / "role.yml").write_text("name: scratch\n")
    settings = {"address": "10.1.0.1", "replace_after": "1m", "brick_folder": "/scratch/in"}
    argv = [installed(copy / "run"), "inspect"]
    ended = subprocess.run(argv, input=json.dumps(settings), capture_output=True, text=True)
    assert ended.stderr == "shared_brick_folder must be outside /scratch, not /scratch/in\n"
