"""Puts images at their paths, and offers them as modules, Jupyter kernels and SLURM features."""

import fnmatch
import json
import os
import re
import shutil
import stat
import subprocess
from pathlib import Path
from typing import NamedTuple

from cluster_os.system import Failure, write_file

from . import data_sets
from .common import ENVS, INFO, ROOT
from .image import OF_DATA, OF_USER
from .own import module_name

MODULES = ROOT / "modules"
KERNELS = Path("/usr/local/share/jupyter/kernels")
# USER/kernels: JUPYTER_PATH names USER. It lies below ENVS, which a notebook's pod mounts.
USER_KERNELS = ENVS / ".jupyter"
KERNEL_PREFIX = "cluster-os-"
# Makes install.packages work. An R_PROFILE of the user's own stays.
R_PROFILE = ROOT / "Rprofile"
FEATURES = Path("/etc/slurm/features.d/environments")
SLURM = "/usr/local/sbin/cluster-os-slurm"
# It is removed when SLURM is switched off; the program stays, and would wait for a controller.
MUNGE_KEY = "/etc/munge/munge.key"


class Kernel(NamedTuple):
    language: str
    # A file that an environment with this kernel has.
    marker: str
    command: str
    # Added to the name that users see, and to the folder's. No environment's name starts with a dash.
    label: str = ""
    tag: str = ""


KERNEL_KINDS = [
    Kernel(
        "python",
        "lib/python3*/site-packages/ipykernel_launcher.py",
        "python -m ipykernel_launcher -f",
    ),
    Kernel(
        "R",
        "lib/R/library/IRkernel/DESCRIPTION",
        "R -s -e 'IRkernel::main()' --args",
        " (R)",
        "-r-",
    ),
]


def method_of(key: str) -> str | None:
    if os.path.ismount(ENVS / key):
        return "mounted"
    if OF_DATA in key:
        return "unpacked" if (ENVS / key).is_dir() and any((ENVS / key).iterdir()) else None
    return "unpacked" if (ENVS / key / INFO).is_dir() else None


def install(key: str, image: Path) -> None:
    prefix = ENVS / key
    # sharing.py opens a user's to its readers.
    prefix.parent.mkdir(0o700 if key.startswith(OF_USER) else 0o755, parents=True, exist_ok=True)
    prefix.mkdir(exist_ok=True)
    mount = ["mount", "-t", "squashfs", "-o", "ro,loop,nodev,nosuid", str(image), str(prefix)]
    mounted = subprocess.run(mount, capture_output=True, text=True, check=False)
    if mounted.returncode != 0:
        print(f"{key}: unpacking, as it cannot be mounted: {mounted.stderr.strip()}", flush=True)
        unpack(image, prefix)


def unpack(image: Path, prefix: Path) -> None:
    private = prefix.with_name(".unpacking")
    shutil.rmtree(private, ignore_errors=True)
    private.mkdir(mode=0o700)
    try:
        command = ["unsquashfs", "-no-progress", "-no-xattrs", "-d", f"{private}/root", str(image)]
        ended = subprocess.run(command, capture_output=True, text=True, check=False)
        if ended.returncode != 0:
            is_full = "No space left" in ended.stderr
            raise Failure("the disk is full" if is_full else ended.stderr.strip()[-200:])
        # What ro, nodev and nosuid do for a mount.
        for path in [private / "root", *(private / "root").rglob("*")]:
            mode = path.lstat().st_mode
            if stat.S_ISREG(mode) or stat.S_ISDIR(mode):
                os.chown(path, 0, 0)
                path.chmod(mode & 0o755)
            elif not stat.S_ISLNK(mode):
                path.unlink()
        os.sync()
        (private / "root").replace(prefix)
    finally:
        shutil.rmtree(private, ignore_errors=True)


def keys_in_use() -> set[str]:
    """A job that has only loaded the module has no file of it open."""
    prefix = re.compile(re.escape(str(ENVS).encode()) + rb"/([\w.-]+/[0-9a-f]{10})")
    found: set[bytes] = set()
    for process in Path("/proc").glob("[0-9]*"):
        try:
            for name in ("environ", "maps"):
                found.update(prefix.findall((process / name).read_bytes()))
        except OSError:
            continue
    return {key.decode() for key in found}


def uninstall(key: str, is_forced: bool = False) -> bool:
    """False where it is busy. The caller has looked at `keys_in_use`."""
    prefix = ENVS / key
    if os.path.ismount(prefix):
        command = ["umount", *(["--lazy"] if is_forced else []), str(prefix)]
        if subprocess.run(command, capture_output=True, check=False).returncode != 0:
            return False
    shutil.rmtree(prefix, ignore_errors=True)
    if prefix.parent.is_dir() and not any(prefix.parent.iterdir()):
        prefix.parent.rmdir()
    return True


def has_file(folder: Path, *patterns: str) -> bool:
    """Whether a file that is not empty lies at this path. No link is followed: users make them."""
    first, *rest = patterns
    for path in (folder / name for name in fnmatch.filter(os.listdir(folder), first)):
        about = path.lstat()
        if rest and stat.S_ISDIR(about.st_mode) and has_file(path, *rest):
            return True
        if not rest and stat.S_ISREG(about.st_mode) and about.st_size > 0:
            return True
    return False


def module_key(key: str) -> str:
    name, version = key.split("/")
    return f"{module_name(name)}/{version}"


def module_text(key: str, unmet_level: int = 0) -> str:
    prefix = ENVS / key
    lines = [
        "-- Written by the role environments of Cluster-OS.",
        f'whatis("The conda environment {module_key(key)}")',
        'family("conda")',
        f'setenv("CONDA_PREFIX", "{prefix}")',
        f'setenv("CONDA_DEFAULT_ENV", "{module_name(key.split("/")[0])}")',
        f'prepend_path("PATH", "{prefix}/bin")',
    ]
    if unmet_level:
        # At a prompt it still loads, so that jobs can be submitted with it.
        why = f"{module_key(key)} cannot run on this node's CPU: use a job with --constraint=x86_64_v{unmet_level}"
        lines.append('local report = os.getenv("SLURMD_NODENAME") and LmodError or LmodMessage')
        lines.append(f'if mode() == "load" then report("{why}") end')
    if has_file(prefix, "bin", "R"):
        is_free = f'(os.getenv("R_PROFILE") or "{R_PROFILE}") == "{R_PROFILE}"'
        lines.append(f'if {is_free} then setenv("R_PROFILE", "{R_PROFILE}") end')
    if has_file(prefix, INFO, "activate.sh"):
        source = f'source_sh("bash", "{prefix / INFO / "activate.sh"}")'
        # `module show` would run the script, and a user's is trusted only by those who load it.
        lines.append(
            f'if mode() ~= "show" then {source} end' if key.startswith(OF_USER) else source
        )
    return "\n".join(lines) + "\n"


def kernel_text(key: str, kind: Kernel) -> str:
    prefix, name = ENVS / key, module_name(key.split("/")[0])
    # Python may start R too.
    for_r = f'export R_PROFILE="${{R_PROFILE-{R_PROFILE}}}"; ' * has_file(prefix, "bin", "R")
    script = (
        f"export CONDA_PREFIX={prefix} CONDA_DEFAULT_ENV={name} PATH={prefix}/bin:$PATH; "
        f"{for_r}. {prefix}/{INFO}/activate.sh; "
        f'exec {prefix}/bin/{kind.command} "$0"'
    )
    argv = ["/bin/bash", "-c", script, "{connection_file}"]
    about = {"display_name": name + kind.label, "language": kind.language, "argv": argv}
    return json.dumps(about, indent=2) + "\n"


def kernel_file(name: str, kind: Kernel) -> Path:
    if not name.startswith(OF_USER):
        return KERNELS / f"{KERNEL_PREFIX}{kind.tag}{name}/kernel.json"
    user, last = module_name(name).split("/")
    return USER_KERNELS / user / f"kernels/{KERNEL_PREFIX}{kind.tag}{user}.{last}/kernel.json"


def offer(keys: set[str], defaults: dict[str, str], unmet: dict[str, int] | None = None) -> None:
    """Makes the modules, kernels and data sets' links those of `keys`, and no others.

    `unmet`: the x86-64 levels of the versions that cannot run here.
    """
    unmet = unmet or {}
    data_sets.offer({name: version for name, version in defaults.items() if OF_DATA in name})
    defaults = {name: version for name, version in defaults.items() if OF_DATA not in name}
    files = {
        MODULES / f"{module_key(key)}.lua": module_text(key, unmet.get(key, 0))
        for key in keys
        if key.split("/")[0] in defaults
    }
    for name, version in defaults.items():
        key = f"{name}/{version}"
        default = f'module_version("{module_key(key)}", "default")\n'
        files[MODULES / module_name(name) / ".modulerc.lua"] = default
        for kind in KERNEL_KINDS:
            if key not in unmet and has_file(ENVS / key, *kind.marker.split("/")):
                files[kernel_file(name, kind)] = kernel_text(key, kind)
    for path, text in files.items():
        write_file(path, text, 0o644)
    written = [
        (MODULES, "*/*"),
        (MODULES, "*/*/*"),
        (KERNELS, f"{KERNEL_PREFIX}*/kernel.json"),
        (USER_KERNELS, "*/kernels/*/kernel.json"),
    ]
    for top, pattern in written:
        for path in [each for each in top.glob(pattern) if each not in files and each.is_file()]:
            path.unlink()
            folder = path.parent
            while folder != top and not any(folder.iterdir()):
                folder.rmdir()
                folder = folder.parent


def set_features(names: list[str]) -> None:
    """Where this fails, the role slurm's probe catches up within a minute."""
    text = "".join(
        f"{'data' if OF_DATA in name else 'env'}_{data_sets.public_name(name)}\n"
        for name in sorted(names)
    )
    if write_file(FEATURES, text, 0o644) and os.path.exists(SLURM) and os.path.exists(MUNGE_KEY):
        subprocess.run([SLURM, "node-features"], capture_output=True, check=False)
