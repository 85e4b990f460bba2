"""The environments in which a user can run a notebook or a script."""

import json
import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_kernel_choice import MINIMAL, NATIVE, PREFIX, R_PREFIX, default_kernel, own_groups

MODULES = Path("/opt/cluster-os/modules")
ENVS = Path("/opt/cluster-os/envs")
KERNELS = Path("/usr/local/share/jupyter/kernels")
Choices = dict[str, dict[str, str]]


def modules() -> dict[str, str]:
    """Each name's default version, as NAME/VERSION."""
    files = [*MODULES.glob("*/.modulerc.lua"), *MODULES.glob("*/*/.modulerc.lua")]
    found = {}
    for file in sorted(files):
        with suppress(OSError, IndexError):
            key = re.findall(r'module_version\("(.+)", "default"\)', file.read_text())[0]
            prefix = re.findall(rf'"({ENVS}/[^"]+)"', (MODULES / f"{key}.lua").read_text())[0]
            if os.access(prefix, os.X_OK):
                found[key.rpartition("/")[0]] = key
    return found


def for_scripts() -> Choices:
    own = {name: {"label": name, "module": key} for name, key in modules().items()}
    return own | {"-": {"label": "None: the node's own programs", "module": ""}}


def for_notebooks() -> Choices:
    """By the kernel's name. One that the user has installed has no module."""
    folders = [KERNELS, ENVS / ".jupyter" / os.environ["USER"] / "kernels"]
    folders.append(Path.home() / ".local/share/jupyter/kernels")
    known, choices = modules(), {}
    for file in (file for folder in folders for file in sorted(folder.glob("*/kernel.json"))):
        with suppress(OSError, ValueError, KeyError, TypeError):
            spec, name = json.loads(file.read_text()), file.parent.name
            label = str(spec["display_name"])
            module = known[label.removesuffix(" (R)")] if name.startswith(PREFIX) else ""
            choices[name] = {"label": label, "module": module, "language": str(spec["language"])}
    choices.setdefault(NATIVE, {"label": MINIMAL, "module": "", "language": "python"})
    return choices


def kernel_for(notebook: dict[str, Any], choices: Choices) -> str:
    """The notebook's own. For one from another computer, the user's default of its language."""
    named = notebook["metadata"].get("kernelspec", {})
    name = named.get("name", "")
    if name in choices and (name != NATIVE or named.get("display_name") == choices[name]["label"]):
        return str(name)
    language = str(named.get("language", "python")).lower()
    fitting = [key for key, each in choices.items() if each["language"].lower() == language]
    if language != "python" and fitting:
        return min(fitting, key=lambda key: key.removeprefix(R_PREFIX) not in own_groups())
    return default_kernel(
        [key for key in fitting if key.startswith(PREFIX)], own_groups(), "python"
    )


def module_for(file: Path) -> str:
    """That of the default kernel of its language. A shell script loads its own."""
    language = {".py": "python", ".r": "r"}.get(file.suffix.lower())
    if not language:
        return "-"
    kernels = for_notebooks()
    kernel = kernel_for({"metadata": {"kernelspec": {"language": language}}}, kernels)
    return kernels[kernel]["module"].rpartition("/")[0] or "-"
