"""Exports a pyproject.toml with uv: the packages that `uv sync` would install."""

import os
import re
import sys
from pathlib import Path

from cluster_os.system import Refusal, log

from . import pythons
from .formats import PYPI, environment_yml
from .job import Exported, Job, has_table, read_settings, read_toml, run, value_at
from .programs import find_program, install_program
from .shadow import make_shadow, unshadowed

HINT = "correct the project, so that uv lock succeeds in its folder"
OPTIONS = ["--format=requirements.txt", "--no-header", "--no-annotate", "--color=never"]
OPTIONS += ["--emit-index-url", "--emit-find-links", "--no-python-downloads", "--system-certs"]


def export_uv(job: Job) -> Exported:
    job.allow_flags("--extra", "--dependency-group")
    uv = find_program("uv", job)
    project = make_shadow(job.path.parent, job.work)
    manifest = project / "pyproject.toml"
    settings = read_toml(manifest)
    # uv takes a file with only dependency groups as the root of a workspace.
    if not has_table(settings, "project") and not has_table(settings, "tool.uv.workspace"):
        manifest.write_text(f"{read_settings(manifest)}\n[tool.uv.workspace]\n")
    os.environ.setdefault("UV_CACHE_DIR", str(job.cache / "uv"))
    start: list[str | Path] = [uv, "--directory", project]
    root = Path(run([*start, "workspace", "dir", "--color=never"], "uv", HINT).stdout.rstrip("\n"))
    python, interpreter = choose_python(project, root, job)
    mirror = use_mirror(root)
    keep_builds_out_of_sources(job.work)
    locked = read_settings(root / "uv.lock")
    log("exporting with uv")
    words = [f"--extra={each}" for each in job.extras] + [f"--group={each}" for each in job.groups]
    output = run([*start, "export", *OPTIONS, "--python", interpreter, *words], "uv", HINT).stdout
    if not locked:
        job.notes.append("there is no uv.lock, so the newest versions that fit are used")
    elif locked != read_settings(root / "uv.lock"):
        job.notes.append("uv.lock does not match the project or the index: an updated copy is used")
    folder = Path(unshadowed(str(root), job.work))
    joined = re.sub(r"\s*\\\n\s*", " ", unshadowed(output, job.work))
    # The builder has its own setting for the default index.
    usual = ("", f"--index-url {PYPI}", f"--index-url {mirror.rstrip('/')}")
    lines = [line for line in joined.splitlines() if line.rstrip("/") not in usual]
    return Exported(environment_yml(python, [copied_links(each, folder) for each in lines]), folder)


def export_package(job: Job) -> Exported:
    """For setup.py and older Poetry, where only the build backend knows the dependencies."""
    job.allow_flags("--extra")
    folder = job.path.parent
    if value_at(read_toml(folder / "pyproject.toml"), "tool.poetry.package-mode") is False:
        raise Refusal(
            "only Poetry can read its dependencies",
            "add the file that this writes: poetry export -o requirements.txt",
        )
    python = pythons.choose(pythons.required_by_backend(folder), pythons.pinned_in(folder))
    job.notes.append(python_note(python))
    extras = f"[{','.join(job.extras)}]" if job.extras else ""
    return Exported(environment_yml(python, [f".{extras}"]), folder)


def python_note(python: pythons.Version) -> str:
    return f"python={pythons.dotted(python)} is used; for another, write it into .python-version"


def choose_python(project: Path, root: Path, job: Job) -> tuple[pythons.Version, Path]:
    """The environment's Python, and an interpreter for uv, which would get one from GitHub."""
    settings = [read_toml(each / "pyproject.toml") for each in dict.fromkeys([project, root])]
    required = ",".join(
        str(text) for each in settings if (text := value_at(each, "project.requires-python"))
    )
    of_lock = str(read_toml(root / "uv.lock").get("requires-python", ""))
    pinned = pythons.pinned_in(project, root)
    python = pythons.choose(required, pinned, of_lock)
    if not pinned:
        job.notes.append(python_note(python))
    elif python[:2] != pinned[0]:
        job.notes.append(f"python={pythons.dotted(python)} is used: .python-version does not fit")
    own = tuple(sys.version_info[:3])
    # Without requires-python, uv resolves for its interpreter's version and later ones.
    is_any = required and not any(has_table(each, "tool.uv.workspace") for each in settings)
    if (is_any or own[:2] == python) and pythons.satisfies(own, required):
        return python, Path(sys.executable)
    return python, install_program("python", pythons.dotted(python), job)


def use_mirror(root: Path) -> str:
    """uv does not read pip's variables. Returns the mirror, unless uv has an index of its own."""
    if extra := os.environ.get("PIP_EXTRA_INDEX_URL"):
        os.environ.setdefault("UV_EXTRA_INDEX_URL", extra)
    tables = [value_at(read_toml(root / "pyproject.toml"), "tool.uv"), read_toml(root / "uv.toml")]
    indexes = [each for table in tables for each in value_at(table, "index") or []]
    has_own = (
        any(value_at(each, "index-url") for each in tables)
        or any(value_at(each, "default") for each in indexes)
        or os.environ.keys() & {"UV_DEFAULT_INDEX", "UV_INDEX_URL"}
    )
    mirror = "" if has_own else os.environ.get("PIP_INDEX_URL", "")
    if mirror:
        os.environ["UV_DEFAULT_INDEX"] = mirror
    return mirror


def keep_builds_out_of_sources(work: Path) -> None:
    """For dynamic metadata uv runs the build backend, and setuptools would leave NAME.egg-info."""
    (work / "setuptools.cfg").write_text(f"[egg_info]\negg_base = {work}\n")
    os.environ.update(DIST_EXTRA_CONFIG=str(work / "setuptools.cfg"), PYTHONDONTWRITEBYTECODE="1")


def copied_links(line: str, folder: Path) -> str:
    """A folder of wheels travels with the recipe only if its path is relative."""
    found = re.fullmatch(r"--find-links (?:file://)?(/.*)", line)
    return f"--find-links file:./{os.path.relpath(found[1], folder)}" if found else line
