"""`cluster-os env build`: an image as a file, for a cluster that reaches no channel.

The file is the squashfs image and one more block, which says what it is. Mounts ignore that block,
and agent/src/cli/image/packed.ts reads it.
"""

import importlib.util
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from cluster_os.system import Failure

from .common import PLATFORM, ROOT, TOOL, Job

TRAILER_BYTES = 4096
MAGIC = "cluster-os environment 1\n"


def add_trailer(image: Path, name: str, version: str, platform: str) -> None:
    about = {"name": name, "version": version, "platform": platform}
    with image.open("ab") as file:
        file.write((MAGIC + json.dumps(about)).encode().ljust(TRAILER_BYTES))


def build_file(job_file: Path, output: Path, cache: Path) -> None:
    if not shutil.which("mksquashfs") or not importlib.util.find_spec("pip"):
        raise Failure("a build needs pip and mksquashfs: apt install python3-pip squashfs-tools")
    job: Job = json.loads(job_file.read_text())
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="build-", dir=cache) as temporary:
        private = Path(temporary) / "opt" / ROOT.name
        private.mkdir(parents=True)
        # This program may itself lie below /opt.
        shutil.copytree(TOOL.parent / "lib", Path(temporary) / "lib")
        tool = Path(shutil.copytree(TOOL, Path(temporary) / "tool")) / "cluster-os-env"
        if os.geteuid() == 0:
            ROOT.mkdir(parents=True, exist_ok=True)
        source, target = (private, ROOT) if ROOT.is_dir() else (private.parent, ROOT.parent)
        user = [] if os.geteuid() == 0 else ["--user", "--map-root-user"]
        script = 'mount --bind "$1" "$2" && exec sh "$3" build "$4" "$5"'
        words = [source, target, tool, job_file, cache]
        ended = subprocess.run(
            ["unshare", *user, "--mount", "sh", "-c", script, "-", *words], check=False
        )
        if (private / "error.json").exists():
            raise Failure(json.loads((private / "error.json").read_text())["message"])
        if ended.returncode != 0:
            raise Failure("the build did not run; where unshare is not allowed, use sudo")
        add_trailer(private / "image", job["name"], job["version"], PLATFORM)
        shutil.move(private / "image", output)
