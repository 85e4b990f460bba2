"""The parts of an export that need neither uv nor pixi."""

from pathlib import Path

import pytest
from cluster_os.system import Refusal

from ..controller.export import pythons, uv
from ..controller.export.formats import with_all_hashes_or_none
from ..controller.export.job import Job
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


POETRY = "[tool.mypy]\npython = '3.8'\n[tool.poetry.dependencies]\npython = "


@pytest.mark.parametrize(
    ("name", "text", "chosen"),
    [
        ("pyproject.toml", POETRY + '"^3.13"', "3.13"),
        ("pyproject.toml", POETRY + '"~3.10"', "3.10"),
        ("pyproject.toml", POETRY + '">=3.8 <3.12"', "3.11"),
        ("setup.py", "setup(python_requires='<3.11')", "3.10"),
        ("setup.py", "setup(python_requires=REQUIRED)", "3.12"),
        ("setup.cfg", "python_requires = >=3.13.*, !=3.13.*", "3.14"),
    ],
)
def test_the_python_fits_poetry_and_setuptools(name, text, chosen, tmp_path):
    (tmp_path / name).write_text(text)
    assert pythons.dotted(pythons.choose(pythons.required_by_backend(tmp_path), [])) == chosen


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


def python_of(folder, files):
    for name, text in files.items():
        (folder / name).write_text(text)
    return pythons.dotted(uv.choose_python(folder, folder, job_in(folder))[0])


def job_in(folder):
    return Job(folder / "pyproject.toml", [], [], [], "", folder, folder)


@pytest.mark.parametrize(
    ("toml", "chosen"),
    [
        ('[tool.other]\nrequires-python = "<3.9"\n[project]\nrequires-python = ">=3.13"', "3.13"),
        (
            '[project]\nname = "a"\n[tool.uv.dependency-groups.old]\nrequires-python = "<3.9"',
            "3.12",
        ),
        ('[project]\nreadme.text = """\nrequires-python = "<3.9"\n"""', "3.12"),
        ('project = {name = "a", "requires-python" = """>=3.13"""}', "3.13"),
        ('\ufeff[project]\nrequires-python = ">=3.15.0rc1,<3.16"', "3.15"),
        ('[project]\nrequires-python = "===3.11.9"', "3.11.9"),
    ],
)
def test_only_the_projects_own_requires_python_counts(toml, chosen, tmp_path, monkeypatch):
    monkeypatch.setattr(uv, "install_program", lambda *_: Path())
    assert python_of(tmp_path, {"pyproject.toml": toml}) == chosen


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"[project]\nname = a", "pyproject.toml is not valid TOML.*line 2"),
        ("[project]".encode("utf-16"), "pyproject.toml is not valid TOML.*utf-8"),
        (b'[project]\nrequires-python = "3.12"', "3.12 is not a range of versions"),
    ],
)
def test_a_mistake_in_the_project_is_named(content, message, tmp_path):
    (tmp_path / "pyproject.toml").write_bytes(content)
    with pytest.raises(Refusal, match=message):
        python_of(tmp_path, {})


@pytest.mark.parametrize(
    ("name", "toml", "uses_mirror"),
    [
        ("pyproject.toml", "[tool.other]\ndefault = true", True),
        ("pyproject.toml", '[[tool.uv.index]]\nurl = "u"', True),
        ("pyproject.toml", '[[tool.uv.index]]\nurl = "u"\ndefault = true', False),
        ("uv.toml", 'index-url = "u"', False),
    ],
)
def test_pips_mirror_is_used_unless_uv_has_an_index(name, toml, uses_mirror, tmp_path, monkeypatch):
    monkeypatch.setattr("os.environ", {"PIP_INDEX_URL": "https://mirror.example"})
    (tmp_path / name).write_text(toml)
    assert bool(uv.use_mirror(tmp_path)) == uses_mirror
