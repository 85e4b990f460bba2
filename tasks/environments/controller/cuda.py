"""The CUDA version that environments are solved for: the oldest that a node's driver supports."""

import re
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from cluster_os.system import Failure, read_text, run

from .common import RUN, text

# The controller writes it, and builds read it.
OF_CLUSTER = RUN / "cuda"
VERSION = re.compile(r"[0-9]{1,3}\.[0-9]{1,3}")


def own_version() -> str:
    """Empty without NVIDIA's driver."""
    try:
        return ask_driver() if Path("/proc/driver/nvidia/gpus").exists() else ""
    except Failure:
        return ""


@cache
def ask_driver() -> str:
    return version_in(run("nvidia-smi", "--query", timeout=30))


def version_in(report: str) -> str:
    found = re.search(rf"CUDA Version *: *({VERSION.pattern})", report)
    return found[1] if found else ""


def oldest(published: Iterable[object]) -> str:
    versions = [version for each in published if (version := text(each, VERSION))]
    return min(versions, key=lambda each: [int(part) for part in each.split(".")], default="")


def for_build(given: str) -> str:
    """`given`: by --cuda, where 0 asks for builds without CUDA."""
    return "" if given == "0" else given or read_text(OF_CLUSTER)
