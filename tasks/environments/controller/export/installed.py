"""Exports a venv or a conda environment. None of its own programs is run, so it may be broken."""

import importlib.util
import json
import re
import sys
import urllib.parse
from pathlib import Path

from cluster_os.system import Refusal, log

from ..common import INFO
from .formats import environment_yml, explicit_lock
from .job import Exported, Job, read_settings, run
from .programs import find_program
from .pythons import numbers

HINT = "repair the environment, or give the file that it was made from"
# The build brings its own pip, and Debian's venvs list a pkg_resources that PyPI lacks.
NOT_TAKEN = {"pip", "pkg-resources"}


def export_venv(job: Job) -> Exported:
    job.allow_flags()
    config = read_settings(job.path / "pyvenv.cfg")
    settings = dict(re.findall(r"(?m)^([\w-]+) *= *(.*?)\s*$", config))
    version = re.match(r"\d+\.\d+", settings.get("version") or settings.get("version_info", ""))
    if not version or settings.get("implementation", "CPython") != "CPython":
        raise Refusal("its pyvenv.cfg names no version of CPython", HINT)
    log("exporting with pip")
    pip = pip_lines(job.path, job)
    base = Path(settings.get("home", "/")).parent
    if settings.get("include-system-site-packages", "").lower() == "true":
        if (base / "conda-meta").is_dir():
            job.notes.append(f"the packages of {base} are included, as the venv uses them")
            both = pip_lines(base, job) | pip
            return Exported(explicit_lock(conda_lines(base, job), list(both.values())), job.path)
        job.notes.append("the packages that the venv takes from the system's Python are left out")
    if not pip:
        raise Refusal("the venv has no packages", "install them first, or give a requirements.txt")
    return Exported(environment_yml(numbers(version[0]), list(pip.values())), job.path)


def export_conda(job: Job) -> Exported:
    job.allow_flags()
    log("exporting with micromamba and pip")
    conda = conda_lines(job.path, job)
    if re.search(r'"env_vars":\s*\{\s*"', read_settings(job.path / "conda-meta/state")):
        job.notes.append("its variables are left out, as every user could read them")
    return Exported(explicit_lock(conda, list(pip_lines(job.path, job).values())), job.path)


def conda_lines(prefix: Path, job: Job) -> list[str]:
    # In an image of release 1.1, the records name the builder's cache, not the channel.
    text = read_settings(prefix / INFO / "lock.txt")
    if not text:
        argv: list[str | Path] = [find_program("micromamba", job), "list", f"--prefix={prefix}"]
        argv += ["--no-rc", "--no-pip", "--explicit"]
        text = run([*argv, "--sha256"], "micromamba", HINT).stdout
        # An environment that was made from a lock with MD5 sums may have no others.
        if re.search(r"(?m)\.(conda|bz2)#?$", text):
            text = run([*argv, "--md5"], "micromamba", HINT).stdout
    lines = re.findall(r"(?m)^\S+/\S+\.(?:conda|tar\.bz2)(?:#\S*)?$", text)
    if not lines:
        raise Refusal("the environment has no packages", "install them first")
    platforms = {line.split("/")[-2] for line in lines} - {"noarch"}
    if foreign := ", ".join(sorted(platforms - set(job.platforms))):
        raise Refusal(
            f"its packages are for {foreign}, not {' or '.join(job.platforms)}",
            "add the file that this prints: conda env export --from-history",
        )
    return lines


def normalized(name: str) -> str:
    return re.sub(r"[-_.]+", "-", name).lower()


def pip_lines(prefix: Path, job: Job) -> dict[str, str]:
    """By name: the requirement for each Python package that conda has not installed."""
    found = [*prefix.glob("lib/python3*/site-packages"), *prefix.glob("Lib/site-packages")]
    paths = [f"--path={each}" for each in sorted({each.resolve() for each in found})]
    if not paths:
        return {}
    if not importlib.util.find_spec("pip"):
        raise Refusal("its export needs pip", "apt install python3-pip")
    pip: list[str | Path] = [sys.executable, "-IBm", "pip", "--isolated"]
    pip.append("--disable-pip-version-check")
    # For an editable package, freeze would name the checkout's remote and not the folder.
    frozen = run([*pip, "freeze", "--all", "--exclude-editable", *paths], "pip", HINT).stdout
    lines = {normalized(re.split("[ =]", line)[0]): line for line in frozen.splitlines()}
    of_conda = conda_metadata(prefix)
    taken = {}
    for each in json.loads(run([*pip, "inspect", *paths], "pip", HINT).stdout)["installed"]:
        name, source = normalized(each["metadata"]["name"]), each.get("direct_url", {})
        if name in NOT_TAKEN or Path(each["metadata_location"]).name in of_conda:
            continue
        if source.get("url", "").startswith("file:") and "vcs_info" not in source:
            taken[name] = local_line(name, source["url"], source.get("subdirectory", ""))
        elif name in lines:
            taken[name] = lines[name]
    # `setup.py develop` leaves only a link, which pip does not follow in another environment.
    for link in (each for folder in found for each in folder.glob("*.egg-link")):
        project = Path(*read_settings(link).splitlines()[:2]).resolve()
        taken[normalized(link.stem)] = local_line(link.stem, project.as_uri(), "")
    if special := sorted(line for line in taken.values() if re.search(r"==\S+\+", line)):
        job.notes.append(f"PyPI lacks {', '.join(special)}: set PIP_EXTRA_INDEX_URL to its index")
    return dict(sorted(taken.items()))


def conda_metadata(prefix: Path) -> set[str]:
    """The names of the .dist-info and .egg-info folders that conda packages own."""
    folder = re.compile(r"site-packages/([^/\"]+\.(?:dist|egg)-info)")
    records = prefix.glob("conda-meta/*.json")
    return {name for each in records for name in folder.findall(read_settings(each))}


def local_line(name: str, url: str, below: str) -> str:
    path = Path(urllib.parse.unquote(urllib.parse.urlsplit(url).path))
    if not path.exists():
        raise Refusal(
            f"{name} was installed from {path}, which does not exist",
            f"install {name} again from where it is now, or uninstall it",
        )
    return (path / below if path.is_dir() else path).as_uri()
