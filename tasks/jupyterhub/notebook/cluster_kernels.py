"""Finds the user's kernels, and makes the course's the default."""

import os
import re
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_kernel_choice import MINIMAL, NATIVE, PREFIX, default_kernel, own_groups, takes_default
from cluster_memory import die_first
from jupyter_client.kernelspec import KernelSpecManager
from jupyter_core.paths import jupyter_data_dir
from jupyter_server.services.contents.largefilemanager import AsyncLargeFileManager
from jupyter_server.services.kernels.kernelmanager import AsyncMappingKernelManager

SHARED = Path("/usr/local/share/jupyter/kernels")
NATIVE_FOLDER = f"{sys.prefix}/share/jupyter/kernels/{NATIVE}"


def prefix_of(spec: Any) -> str:
    """Of an environment's kernel, or else the hub's own."""
    found = re.search(r"CONDA_PREFIX=(\S+)", " ".join(spec.argv))
    return found[1] if found else sys.prefix


class KernelSpecs(KernelSpecManager):
    def _kernel_dirs_default(self) -> list[str]:
        """The server loads nothing from the home, but a kernel is the user's own program anyway."""
        return [os.path.join(jupyter_data_dir(), "kernels"), *super()._kernel_dirs_default()]

    def get_kernel_spec(self, kernel_name: str) -> Any:
        spec = super().get_kernel_spec(kernel_name)
        if spec.resource_dir == NATIVE_FOLDER:
            spec.display_name = MINIMAL
        elif kernel_name.startswith(PREFIX):
            # The launcher takes the logo from there.
            of_r = f"{prefix_of(spec)}/lib/R/library/IRkernel/kernelspec"
            spec.resource_dir = of_r if spec.language == "R" else NATIVE_FOLDER
        return spec

    def get_all_specs(self) -> dict[str, Any]:
        return {
            name: each | {"resource_dir": self.get_kernel_spec(name).resource_dir}
            for name, each in super().get_all_specs().items()
        }

    def default(self, language: str = "") -> str:
        shared = [each.parent.name for each in SHARED.glob(f"{PREFIX}*/kernel.json")]
        return default_kernel(shared, own_groups(), language)


class Kernels(AsyncMappingKernelManager):
    def pre_start_kernel(self, kernel_name: str | None, kwargs: Any) -> Any:
        """Python finds what `%pip install` adds only if the folder was there when it started."""
        spec = self.kernel_spec_manager.get_kernel_spec(kernel_name or self.default_kernel_name)
        with suppress(OSError):
            python = Path(prefix_of(spec), "bin/python").resolve(strict=True).name
            (Path.home() / ".local/lib" / python / "site-packages").mkdir(parents=True)
        kwargs["preexec_fn"] = die_first
        return super().pre_start_kernel(kernel_name, kwargs)


class Contents(AsyncLargeFileManager):
    """Opens a notebook for any `python3` with the default kernel. Saving it stores that choice."""

    async def get(self, *args: Any, **kwargs: Any) -> Any:
        model = await super().get(*args, **kwargs)
        # An invalid notebook has a message.
        if model["type"] == "notebook" and model["content"] and "message" not in model:
            specs, metadata = self.parent.kernel_spec_manager, model["content"]["metadata"]
            name = specs.default("python")
            has_own_python3 = specs.find_kernel_specs()[NATIVE] != NATIVE_FOLDER
            if not has_own_python3 and takes_default(metadata, name, own_groups()):
                shown = specs.get_kernel_spec(name).display_name
                metadata["kernelspec"].update(name=name, display_name=shown)
        return model


def set_defaults(server: Any) -> None:
    specs = server.kernel_spec_manager
    server.kernel_manager.default_kernel_name = specs.default()
    # For bin/python.
    if (python := specs.default("python")) != NATIVE:
        os.environ["CLUSTER_OS_PYTHON"] = prefix_of(specs.get_kernel_spec(python))
