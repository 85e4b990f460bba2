"""Exports an environment of a pixi workspace.

pixi is never asked to solve: that would contact prefix.dev, and ignore the nodes' CPUs and drivers.
"""

import json
import os
import re
import urllib.parse
from pathlib import Path
from typing import Any

from cluster_os.system import Refusal, log

from .formats import PYPI, explicit_lock
from .job import Exported, Job, read_settings, run
from .programs import find_program
from .shadow import make_shadow, unshadowed

HINT = "correct the project, so that pixi lock succeeds in its folder"
Package = dict[str, Any]


def export_pixi(job: Job, manifest: Path) -> Exported:
    job.allow_flags("--environment")
    pixi = find_program("pixi", job)
    shadow = make_shadow(manifest.parent, job.work) / manifest.name
    os.environ.update(PIXI_CACHE_DIR=str(job.work / "pixi"), PIXI_COLOR="never")
    which = [f"--manifest-path={shadow}", f"--platform={job.platforms[0]}"]
    which.append(f"--environment={job.environment or 'default'}")
    log("exporting with pixi")
    ended = run([pixi, "workspace", "export", "conda-environment", *which], "pixi", HINT)
    if "Skipping dependency" in ended.stderr:
        raise Refusal(
            "conda packages that pixi builds from source are not supported",
            "list a Python project under pypi-dependencies, or publish the package in a channel",
        )
    settings, yml = read_settings(manifest), unshadowed(ended.stdout, job.work)
    if re.search(r"(?m)activation\][^[]*^\s*scripts\s*=|activation\.scripts", settings):
        job.notes.append("activation scripts are left out: run them in your job")
    # To check the lock, pixi would download the build backends of source packages.
    check = "--frozen" if "pixi-build" in settings else "--locked"
    packages = locked_packages([pixi, "list", "--json", "--no-install", check, *which], job)
    if packages and check == "--frozen":
        job.notes.append("pixi.lock is used as it is: with pixi-build, it cannot be checked")
    text = unshadowed(lock_of(packages), job.work) if packages else repaired(yml, settings)
    return Exported(text, manifest.parent, variables=yml)


def locked_packages(argv: list[str | Path], job: Job) -> list[Package]:
    """None, with a note, where the lock cannot be used."""
    if not job.path.with_name("pixi.lock").exists():
        reason = "there is no pixi.lock"
    elif len(job.platforms) > 1:
        reason = "pixi.lock is not used for nodes of several architectures"
    else:
        try:
            packages: list[Package] = json.loads(run(argv, "pixi", HINT).stdout)
            if packages:
                return packages
            reason = f"pixi.lock has nothing for {job.platforms[0]}"
        except Refusal as refusal:
            if "not up-to-date" not in str(refusal):
                raise
            reason = "pixi.lock is out of date"
    job.notes.append(f"{reason}, so the newest versions that fit are used")
    return []


def lock_of(packages: list[Package]) -> str:
    conda = [each for each in packages if each["kind"] == "conda"]
    pypi = [each for each in packages if each["kind"] != "conda"]
    indexes = sorted({each["index_url"].rstrip("/") for each in pypi if each.get("index_url")})
    options = [f"--extra-index-url {each}" for each in indexes if each != PYPI]
    if options and PYPI not in indexes:
        options[0] = f"--index-url {indexes[0]}"
    urls = [f"{each['url']}#{each['sha256'] or each['md5'] or ''}" for each in conda]
    return explicit_lock(urls, options + [pip_line(each) for each in pypi])


def pip_line(package: Package) -> str:
    name, url = package["name"], package["url"]
    digest = f" --hash=sha256:{package['sha256']}" if package["sha256"] else ""
    if url.startswith("git+"):
        parts = urllib.parse.urlsplit(url)
        folder = urllib.parse.parse_qs(parts.query).get("subdirectory")
        below = f"#subdirectory={folder[0]}" if folder else ""
        return f"{name} @ {re.split('[?#]', url)[0]}@{parts.fragment}{below}"
    if "://" not in url:
        return os.path.join(".", url) if url != "." else url
    if url.startswith(("direct+", "file:")) or not package.get("index_url"):
        return f"{name} @ {url.removeprefix('direct+')}{digest}"
    return f"{name}=={package['version']}{digest}"


def repaired(yml: str, manifest: str) -> str:
    """Corrects the pip list of pixi's environment.yml, where pip would misread it."""
    head, key, pip = yml.partition("\n- pip:\n")
    if not key:
        return yml
    # Extras are joined without commas.
    for listed in re.findall(r"\bextras\s*=\s*\[([^\]]*)\]", manifest):
        extras = [re.sub(r"[-_.]+", "-", each).lower() for each in re.findall(r"\w[\w.-]*", listed)]
        pip = pip.replace(f"[{''.join(extras)}]", f"[{','.join(extras)}]")
    # The folder `tool` would be taken for the package of that name on PyPI.
    for path in re.findall(r"""\bpath\s*=\s*["'](\w[^"']*)""", manifest):
        pip = re.sub(rf"(?m)^(  - '?(?:-e )?)(?={re.escape(path)}(?:[\[;']|$))", r"\1./", pip)
    # The index of a single package is left out.
    for index in sorted(set(re.findall(r"""\bindex\s*=\s*["'](https?://[^"']+)""", manifest))):
        pip = f"  - --extra-index-url {index}\n{pip}"
    # The builder has its own setting for the default index.
    return head + key + re.sub(rf"(?m)^  - --index-url {re.escape(PYPI)}/?\n", "", pip)
