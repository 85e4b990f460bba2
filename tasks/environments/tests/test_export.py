"""The parts of an export that need neither uv nor pixi."""

from pathlib import Path

import pytest
from cluster_os.system import Refusal

from ..controller.export import pythons
from ..controller.export.formats import with_all_hashes_or_none
from ..controller.export.shadow import make_shadow, unshadowed


@pytest.mark.parametrize(
    ("required", "pinned", "of_lock", "chosen"),
    [
        ("", [], "", "3.12"),
        (">=3.9", [], "", "3.12"),
        (">=3.9", [(3, 10)], "", "3.10"),
        (">=3.11", [(3, 10)], "", "3.12"),
        (">= 3.12.4", [], "", "3.12"),
        (">=3.13,<4.0", [], "", "3.13"),
        (">=3.15", [], "", "3.15"),
        (">=3.8, <3.11", [], "", "3.10"),
        ("<=3.12", [], "", "3.11"),
        ("~=3.10", [], "", "3.12"),
        ("~=3.10.2", [], "", "3.10"),
        ("==3.11.*", [], "", "3.11"),
        ("==3.11.9", [(3, 11)], "", "3.11.9"),
        (">=3.9,!=3.12.*", [], "", "3.13"),
        (">=3.9", [], ">=3.13", "3.13"),
        ("==3.11.*", [], ">=3.13", "3.11"),
    ],
)
def test_the_python_fits_the_project(required, pinned, of_lock, chosen):
    assert pythons.dotted(pythons.choose(required, pinned, of_lock)) == chosen


@pytest.mark.parametrize(
    ("settings", "chosen"),
    [
        ('python = "^3.13"', "3.13"),
        ('python = "~3.10"', "3.10"),
        ('python = ">=3.8,<3.12"', "3.11"),
        ("setup(python_requires='<3.11')", "3.10"),
        ("python_requires = >=3.13", "3.13"),
    ],
)
def test_the_python_fits_poetry_and_setuptools(settings, chosen):
    assert pythons.dotted(pythons.choose(pythons.required_by_backend(settings), [])) == chosen


def test_an_empty_range_of_pythons_is_refused():
    with pytest.raises(Refusal, match="no Python satisfies"):
        pythons.choose(">=3.12,<3.11", [])


def test_one_package_without_a_hash_removes_all_hashes():
    hashed = ["--extra-index-url u", "./a", "b @ git+https://h/b@1", "c==1 --hash=sha256:0"]
    assert with_all_hashes_or_none(hashed) == hashed
    assert with_all_hashes_or_none([*hashed, "d==1"])[-2:] == ["c==1", "d==1"]


def test_locks_written_in_the_shadow_leave_the_project_alone(tmp_path: Path):
    project = tmp_path / "workspace/member"
    project.mkdir(parents=True)
    for name in ("uv.lock", "sibling"):
        (project.parent / name).write_text(name)
    shadow = make_shadow(project, tmp_path / "work")
    for lock in (shadow / "uv.lock", shadow / "../uv.lock"):
        lock.write_text("new")
    assert (shadow / "../sibling").read_text() == "sibling"
    assert (list(project.iterdir()), (project / "../uv.lock").read_text()) == ([], "uv.lock")
    assert unshadowed(str(shadow), tmp_path / "work") == str(project)
