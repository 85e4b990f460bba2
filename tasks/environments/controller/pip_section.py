"""Resolves a recipe's pip lines, pins each package, and installs exactly those.

A file is pinned by its hash, a git repository by its commit, and a local path by its content.
"""

import json
import os
import re
import shutil
import urllib.parse
from pathlib import Path
from typing import Any, cast

from cluster_os.system import Failure, log

from .common import TOOL, Recipe
from .local_files import Local, folder_name, lock_line, write_local
from .programs import PIP_INSTALL, install_tool, run

FORMAT_OPTION = "--recipe-format="
FORMAT = 2
# Its report has had the hashes of files since this version.
PIP_LEAST = (23, 1)
# The oldest that the pip of pip-requirements.txt runs on.
PYTHON_LEAST = (3, 7)
GIT = re.compile(r"(^|@\s*)git\+")
LOGIN = re.compile(r"(git\+https?://)([^/@\s]+@)([^@#\s]+)")


def version_in(conda_lines: list[str], name: str) -> tuple[int, ...]:
    """Of a conda package: the first two numbers, or none where the lock lacks it."""
    found = re.search(rf"/{name}-(\d+)\.(\d+)[^/\n]*$", "\n".join(conda_lines), re.MULTILINE)
    return tuple(map(int, found.groups())) if found else ()


class PipSection:
    """Made before the conda packages are installed, so that it can refuse early."""

    def __init__(self, recipe: Recipe, conda_lines: list[str]) -> None:
        formats = [line for line in recipe["pip"] if line.startswith(FORMAT_OPTION)]
        if formats not in ([], [f"{FORMAT_OPTION}{FORMAT}"]):
            raise Failure("the recipe is from a newer cluster-os: upgrade this node")
        lines = [line for line in recipe["pip"] if line not in formats]
        self._local = cast(list[Local], dict(recipe).get("local", []))
        self._options = [line for line in lines if line.startswith("-")]
        self._git = [line for line in lines if GIT.search(line) and not line.startswith("-")]
        self._files = [line for line in lines if line not in self._options + self._git]
        # A lock lists every package, so nothing is to be added to it.
        self._is_complete = all("--hash=" in line for line in self._files) and bool(
            self._files or recipe["explicit"]
        )
        self._resolves = bool(self._git or self._local or (self._files and not self._is_complete))
        python, pip = version_in(conda_lines, "python"), version_in(conda_lines, "pip")
        self._needs_other_pip = not pip or (self._resolves and pip < PIP_LEAST)
        if not python:
            raise Failure("a pip section needs python among the dependencies", True)
        if self._needs_other_pip and python < PYTHON_LEAST:
            raise Failure(
                f"a pip section needs Python 3.7 or later, not {python[0]}.{python[1]}: raise it,"
                " take those packages from conda, or list every one with its --hash",
                True,
            )
        if (self._git or any("tag" in each for each in self._local)) and not shutil.which("git"):
            raise Failure("pip: a git requirement needs git: apt install git")

    def install(self, prefix: Path, work: Path, cache: Path) -> list[str]:
        """Returns the lines of the lock."""
        os.environ["PATH"] = f"{prefix}/bin:{os.environ.get('PATH', os.defpath)}"
        os.environ["GIT_TERMINAL_PROMPT"] = "0"
        program = ["-m", "pip"]
        if self._needs_other_pip:
            install_tool("a newer pip", TOOL / "pip-requirements.txt", cache / "pip")
            program = [str(cache / "pip/pip/__pip-runner__.py")]
        paths = {
            write_local(each, work / "local" / folder_name(each, index)): each
            for index, each in enumerate(self._local)
        }
        links = {path: each for path, each in paths.items() if each["kind"] == "links"}
        options = self._options + [f"--find-links {path}" for path in links]

        def pip(lines: list[str], *words: str) -> None:
            wanted = work / "requirements.txt"
            wanted.write_text("\n".join(options + lines) + "\n")
            run([prefix / "bin/python", *program, *PIP_INSTALL, *words, "-r", wanted], "pip")

        hashed = list(self._files) if self._is_complete else []
        wanted = ([] if self._is_complete else self._files) + [
            self._for_pip(line) for line in self._git
        ]
        for path, each in paths.items():
            if path not in links:
                marker = f" ; {each['marker']}" if each["marker"] else ""
                wanted.append(f"{path}{each['extras']}{marker}")
        # By line for pip: the line of the lock.
        sources: dict[str, str] = {}
        if wanted:
            log("resolving the pip section")
            report = work / "report.json"
            alone = ["--no-deps"] if self._is_complete else []
            pip(wanted, "--dry-run", f"--report={report}", *alone)
            for item in json.loads(report.read_text())["install"]:
                if source := pinned_source(item, paths):
                    sources[source[0]] = source[1]
                else:
                    hashed.append(pinned_file(item))
        log("installing the pip section")
        if hashed:
            pip(hashed, "--require-hashes", "--no-deps", "--no-compile")
        if sources:
            pip([self._for_pip(line) for line in sources], "--no-deps", "--no-compile")
        pinned = sorted([*hashed, *sources.values()])
        return self._options + [lock_line(each) for each in links.values()] + pinned

    def _for_pip(self, line: str) -> str:
        """pip's report leaves out a repository's login, and older pips need a host after NAME @."""
        for scheme, login, rest in LOGIN.findall("\n".join(self._git)):
            line = line.replace(f"{scheme}{rest}@", f"{scheme}{login}{rest}@")
        return line.replace("git+file:///", "git+file://localhost/")


def pinned_source(item: dict[str, Any], paths: dict[Path, Local]) -> tuple[str, str] | None:
    """For a git or local requirement in pip's report: the line for pip, and the one for the lock."""
    source = item["download_info"]
    if "vcs_info" in source:
        vcs, commit = source["vcs_info"]["vcs"], source["vcs_info"]["commit_id"]
        below = f"#subdirectory={source['subdirectory']}" if "subdirectory" in source else ""
        line = f"{item['metadata']['name']} @ {vcs}+{source['url']}@{commit}{below}"
        return line, line.replace("file://localhost/", "file:///")
    if item["is_direct"] and source["url"].startswith("file:"):
        found = Path(urllib.parse.unquote(urllib.parse.urlsplit(source["url"]).path))
        for path, local in paths.items():
            if found.is_relative_to(path):
                below = "" if found == path else str(found.relative_to(path))
                return str(found), lock_line(local, below)
    return None


def pinned_file(item: dict[str, Any]) -> str:
    name, source = item["metadata"]["name"], item["download_info"]
    digest = source.get("archive_info", {}).get("hashes", {}).get("sha256")
    if digest is None:
        raise Failure(f"pip: {name} is not a file with a SHA-256", True)
    which = f" @ {source['url']}" if item["is_direct"] else f"=={item['metadata']['version']}"
    if "subdirectory" in source:
        which += f"#subdirectory={source['subdirectory']}"
    return f"{name}{which} --hash=sha256:{digest}"
