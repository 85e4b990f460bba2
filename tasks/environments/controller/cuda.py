"""The CUDA version that environments are solved for: the oldest that a node's driver supports."""

import re
import time
from collections.abc import Iterable
from pathlib import Path

from cluster_os.system import Failure, read_text, run

from .common import RUN, text

# The controller writes it, and builds read it.
OF_CLUSTER = RUN / "cuda"
VERSION = re.compile(r"[0-9]{1,3}\.[0-9]{1,3}")
GPUS = Path("/proc/driver/nvidia/gpus")
# With a broken card nvidia-smi may hang until its timeout, which holds up the whole pass.
RETRY_S = 60


class Driver:
    def __init__(self) -> None:
        self._version: str | None = None
        self._retry_at = 0.0

    def version(self) -> str:
        """Empty without a working driver of NVIDIA."""
        if self._version is None and GPUS.exists() and time.monotonic() >= self._retry_at:
            try:
                self._version = version_in(run("nvidia-smi", "--query", timeout=30))
            except Failure:
                self._retry_at = time.monotonic() + RETRY_S
        return self._version or ""


def version_in(report: str) -> str:
    found = re.search(rf"CUDA Version *: *({VERSION.pattern})", report)
    return found[1] if found else ""


def oldest(published: Iterable[object]) -> str:
    versions = [version for each in published if (version := text(each, VERSION))]
    return min(versions, key=lambda each: [int(part) for part in each.split(".")], default="")


def for_build(given: str) -> str:
    """`given`: by --cuda, where 0 asks for builds without CUDA."""
    return "" if given == "0" else given or read_text(OF_CLUSTER)
