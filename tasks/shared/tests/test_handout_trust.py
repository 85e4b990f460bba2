"""What real Git does for a student with a teacher's handout, under this role's settings."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from types import SimpleNamespace

import pytest

from ..controller import group_folders

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="it acts as several users")
LISE, ADA = 43210, 43211
HELPER = Path(__file__).parents[1] / "templates/git-remote.j2"
COMMIT = "git add .; git -c user.name=a -c user.email=a@example.edu commit -qm a"


@pytest.fixture
def run(monkeypatch):
    """Runs a script in a user's home. $HANDOUT is Ada's, and its programs create $TRACE."""
    top = Path(tempfile.mkdtemp()).resolve()
    top.chmod(0o755)
    handout = top / "groups/physics/handouts/week1"
    for folder, uid in ((top / str(LISE), LISE), (top / str(ADA), ADA), (handout, ADA)):
        folder.mkdir(parents=True)
        os.chown(folder, uid, uid)
    shutil.copyfile(HELPER, helper := top / "git-remote-cluster-os-shared")
    helper.chmod(0o755)
    for name in ("GROUPS", "HANDOUTS", "PROJECTS"):
        monkeypatch.setattr(group_folders, name, top / name.lower())
    monkeypatch.setattr(group_folders, "NAME", "shared")
    group_folders.trust_repositories(SimpleNamespace(groups={"physics": 1, "physics-teachers": 2}))

    def run_as(uid, script):
        home = top / str(uid)
        env = {"PATH": f"{top}:{os.environ['PATH']}", "GIT_CONFIG_SYSTEM": top / "handouts"}
        env |= {"HOME": home, "HANDOUT": handout, "TRACE": home / "trace"}
        ended = subprocess.run(
            ["sh", "-ec", f"exec 2>&1; {script}"],
            user=uid,
            group=uid,
            extra_groups=[],
            cwd=home,
            env=env,
            stdout=subprocess.PIPE,
            text=True,
        )
        return ended.stdout.strip()

    programs = """printf '#!/bin/sh\\ntouch $TRACE; exit 1' >.git/hooks/pre-receive
        chmod +x .git/hooks/pre-receive
        git config core.fsmonitor $HANDOUT/.git/hooks/pre-receive
        git config uploadpack.packObjectsHook $HANDOUT/.git/hooks/pre-receive"""
    assert not run_as(ADA, f"cd $HANDOUT; git init -qb main; echo 1 >a; {COMMIT}; {programs}")
    yield run_as
    shutil.rmtree(top)


@pytest.mark.parametrize(
    "script",
    [
        "git -C $HANDOUT status",
        "git -C $HANDOUT/.git log",
        "git clone -q $HANDOUT; git -C week1 push origin HEAD:own",
    ],
)
def test_git_refuses_to_work_in_a_teachers_handout(run, script):
    assert "dubious ownership" in run(LISE, script)
    assert not run(LISE, "test ! -e trace || echo ran")


@pytest.mark.parametrize("source", ["$HANDOUT", "--depth 1 --branch main file://$HANDOUT"])
def test_a_student_clones_and_pulls_a_handout_and_none_of_its_programs_runs(run, source):
    assert run(LISE, f"git clone -q {source}; cat week1/a") == "1"
    run(ADA, f"cd $HANDOUT; echo 2 >a; {COMMIT}")
    assert run(LISE, "git -C week1 pull -q; cat week1/a; ls") == "2\nweek1"


def test_the_owner_pushes_to_her_handout(run):
    push = "git clone -q $HANDOUT; git -C week1 push -q origin HEAD:draft"
    run(ADA, f"rm $HANDOUT/.git/hooks/pre-receive; {push}")
    assert run(LISE, "git ls-remote $HANDOUT draft").endswith("refs/heads/draft")
