"""Downloads a release of k3s, and checks it. As a program, it does so for the installer stick."""

import hashlib
import http.client
import json
import os
import re
import sys
import urllib.parse
from pathlib import Path
from typing import Any

from cluster_os import site_proxy
from cluster_os.system import Failure

WAYS_OUT = (
    "supply the files as artifacts (docs/operate/kubernetes.md), "
    "or set kubernetes_distribution: upstream"
)


def file_names(arch: str) -> list[str]:
    """The program, and its images."""
    return ["k3s" if arch == "amd64" else f"k3s-{arch}", f"k3s-airgap-images-{arch}.tar.zst"]


def download(release: dict[str, Any], arch: str, folder: Path) -> list[Path]:
    """`release`: url, version, and sha256 by file name, which replaces the release's own list."""
    base = f"{release['url'].rstrip('/')}/{urllib.parse.quote(release['version'])}"
    hashes: dict[str, str] = dict(release["sha256"])
    names = file_names(arch)
    try:
        if not all(name in hashes for name in names):
            with site_proxy.urlopen(f"{base}/sha256sum-{arch}.txt", timeout=60) as answer:
                text = answer.read(2**16).decode(errors="replace")
            listed = re.findall(r"^([0-9a-f]{64}) [ *](\S+)\s*$", text, re.MULTILINE)
            hashes = {name.rsplit("/", 1)[-1]: digest for digest, name in listed} | hashes
        for name in names:
            if name not in hashes:
                raise Failure(f"the release lists no hash for {name}: {WAYS_OUT}")
            digest = hashlib.sha256()
            with site_proxy.urlopen(f"{base}/{name}", timeout=60) as answer:
                with (folder / name).open("wb") as file:
                    while block := answer.read(2**20):
                        digest.update(block)
                        file.write(block)
            if digest.hexdigest() != hashes[name]:
                (folder / name).unlink()
                raise Failure(f"{name} has the wrong SHA-256: {WAYS_OUT}")
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"k3s cannot be downloaded ({str(error)[:70]}): {WAYS_OUT}") from error
    return [folder / name for name in names]


def packed_files(version: str, arch: str, folder: Path) -> list[Path]:
    return [folder / f"{version}.{name}" for name in file_names(arch)]


def pack(folder: Path) -> None:
    release = json.loads((Path(__file__).parent.parent / "k3s/release.json").read_text())
    release |= {"url": os.environ.get("K3S_URL") or release["url"], "sha256": {}}
    targets = packed_files(release["version"], "amd64", folder)
    for file, target in zip(download(release, "amd64", folder), targets, strict=True):
        file.rename(target)


if __name__ == "__main__":
    try:
        pack(Path(sys.argv[1]))
    except Failure as failure:
        sys.exit(str(failure).removesuffix(f": {WAYS_OUT}"))
