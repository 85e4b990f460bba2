"""Downloads and installs conda packages, with py-rattler."""

import asyncio
import hashlib
import http.client
import json
import os
import re
import shutil
import time
import urllib.error
import urllib.parse
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import rattler
from cluster_os.system import Failure, log
from rattler import exceptions

from .common import sha256_of, without_credentials
from .programs import locked

ATTEMPTS = 3
CACHE_DAYS = 30


def channel_alias() -> str:
    alias = os.environ.get("CONDA_CHANNEL_ALIAS") or rattler.Channel("x").base_url[: -len("x/")]
    return alias.rstrip("/") + "/"


def address_of(line: str) -> str:
    url = line.partition("#")[0]
    return url if "://" in url else channel_alias() + url


def download(line: str, folder: Path) -> Path:
    url, expected = address_of(line), line.partition("#")[2].removeprefix("sha256:")
    name = urllib.parse.unquote(url.rsplit("/", 1)[1]).replace("/", "_")
    if not re.fullmatch(r"[0-9a-f]{32}|[0-9a-f]{64}", expected):
        raise Failure(f"the channel lists no hash for {name}", True)
    path = folder / expected / name
    with locked(path.parent):
        os.utime(path.parent)
        if not (path.exists() and matches(path, expected)):
            fetch(url, path)
            if not matches(path, expected):
                shutil.rmtree(path.parent)
                raise Failure(f"wrong hash: {name} is not the file that the lock names", True)
    return path


def matches(path: Path, expected: str) -> bool:
    # `conda list --explicit --md5` is how many locks are made.
    if len(expected) == 64:
        return sha256_of(path) == expected
    return hashlib.md5(path.read_bytes(), usedforsecurity=False).hexdigest() == expected


def fetch(url: str, path: Path) -> None:
    parts = urllib.parse.urlsplit(url)
    plain = parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()
    passwords = urllib.request.HTTPPasswordMgrWithPriorAuth()
    if parts.username:
        login = [urllib.parse.unquote(each or "") for each in (parts.username, parts.password)]
        passwords.add_password(None, plain, login[0], login[1], is_authenticated=True)
    opener = urllib.request.build_opener(urllib.request.HTTPBasicAuthHandler(passwords))
    for attempt in range(1, ATTEMPTS + 1):
        try:
            with opener.open(plain, timeout=120) as answer, path.open("wb") as file:
                shutil.copyfileobj(answer, file)
                # A connection that is cut just ends the body.
                if file.tell() < int(answer.headers.get("Content-Length", 0)):
                    raise http.client.IncompleteRead(b"")
            return
        except (
            urllib.error.URLError,
            http.client.HTTPException,
            ConnectionError,
            TimeoutError,
        ) as error:
            is_refused = isinstance(error, urllib.error.HTTPError) and error.code < 500
            if is_refused or attempt == ATTEMPTS:
                raise Failure(f"a channel cannot be reached: {url}: {error}") from error
            time.sleep(attempt)


def install(lines: list[str], prefix: Path, cache: Path, unpacked: Path) -> list[str]:
    """Returns the lock as it is kept: each package by its SHA-256, without credentials."""
    comments = [line for line in lines if line.startswith("#")]
    lines = [line for line in lines if line not in comments]
    folder = cache / "packages"
    paths: list[Path] = []
    with ThreadPoolExecutor(4) as pool:
        for path in pool.map(lambda line: download(line, folder), lines):
            paths.append(path)
            if len(paths) % 20 == 1:
                log(f"downloading package {len(paths)} of {len(lines)}")
    log(f"installing {len(lines)} packages")

    async def link() -> None:
        records = [await rattler.RepoDataRecord.from_package_archive(path) for path in paths]
        await rattler.install(
            records, prefix, cache_dir=unpacked, execute_link_scripts=True, show_progress=False
        )

    try:
        asyncio.run(link())
    except (exceptions.InstallerError, exceptions.ExtractError, exceptions.IoError) as error:
        raise Failure(f"the packages cannot be installed: {error}") from error
    name_channels(prefix, {path.name: line for path, line in zip(paths, lines, strict=True)})
    for old in folder.glob("*"):
        # Another build may remove it first.
        with suppress(FileNotFoundError):
            if time.time() - old.stat().st_mtime > CACHE_DAYS * 86400:
                shutil.rmtree(old)
    urls = [without_credentials(line.partition("#")[0]) for line in lines]
    # A package's folder is named by the hash that `download` has checked.
    sums = [path.parent.name if len(path.parent.name) == 64 else sha256_of(path) for path in paths]
    return comments + [f"{url}#{digest}" for url, digest in zip(urls, sums, strict=True)]


def name_channels(prefix: Path, lines: dict[str, str]) -> None:
    """Puts each package's address into its record, which conda exports. `lines`: by file name."""
    for file in prefix.glob("conda-meta/*.json"):
        record = json.loads(file.read_text())
        if record.get("fn") in lines:
            url = without_credentials(address_of(lines[record["fn"]]))
            file.write_text(json.dumps(record | {"url": url, "channel": url.rsplit("/", 2)[0]}))


def copy_licences(unpacked: Path, folder: Path) -> None:
    """conda does not install them, and a packed environment may be passed on."""
    for texts in unpacked.glob("*/info/licenses"):
        shutil.copytree(texts, folder / texts.parents[1].name, symlinks=True)
