"""Puts images at their paths, and offers them as modules, Jupyter kernels and SLURM features."""

import json
import os
import shutil
import stat
import subprocess
from pathlib import Path

from .common import ENVS, INFO, ROOT, BuildError, write_file

MODULES = ROOT / "modules"
KERNELS = Path("/usr/local/share/jupyter/kernels")
KERNEL_PREFIX = "cluster-os-"
FEATURES = Path("/etc/slurm/features.d/environments")
SLURM = "/usr/local/sbin/cluster-os-slurm"


def method_of(key: str) -> str | None:
    if os.path.ismount(ENVS / key):
        return "mounted"
    return "unpacked" if (ENVS / key / INFO).is_dir() else None


def install(key: str, image: Path) -> None:
    prefix = ENVS / key
    prefix.mkdir(parents=True, exist_ok=True)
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
            raise BuildError("the disk is full" if is_full else ended.stderr.strip()[-200:])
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


def is_in_use(key: str) -> bool:
    """A job that has only loaded the module has no file of it open."""
    prefix = str(ENVS / key).encode()
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if any(prefix in (process / name).read_bytes() for name in ("environ", "maps")):
                return True
        except OSError:
            continue
    return False


def uninstall(key: str, is_forced: bool = False) -> bool:
    """False where a process still uses it."""
    prefix = ENVS / key
    if not is_forced and is_in_use(key):
        return False
    if os.path.ismount(prefix):
        command = ["umount", *(["--lazy"] if is_forced else []), str(prefix)]
        if subprocess.run(command, capture_output=True, check=False).returncode != 0:
            return False
    shutil.rmtree(prefix, ignore_errors=True)
    if prefix.parent.is_dir() and not any(prefix.parent.iterdir()):
        prefix.parent.rmdir()
    return True


def module_text(key: str) -> str:
    prefix = ENVS / key
    lines = [
        "-- Written by the role environments of Cluster-OS.",
        f'whatis("The conda environment {key}")',
        'family("conda")',
        f'setenv("CONDA_PREFIX", "{prefix}")',
        f'setenv("CONDA_DEFAULT_ENV", "{key.split("/")[0]}")',
        f'prepend_path("PATH", "{prefix}/bin")',
    ]
    script = prefix / INFO / "activate.sh"
    if script.is_file() and script.stat().st_size > 0:
        lines.append(f'source_sh("bash", "{script}")')
    return "\n".join(lines) + "\n"


def kernel_text(key: str) -> str:
    prefix, name = ENVS / key, key.split("/")[0]
    script = (
        f"export CONDA_PREFIX={prefix} CONDA_DEFAULT_ENV={name} PATH={prefix}/bin:$PATH; "
        f". {prefix}/{INFO}/activate.sh; "
        f'exec {prefix}/bin/python -m ipykernel_launcher -f "$0"'
    )
    argv = ["/bin/bash", "-c", script, "{connection_file}"]
    return json.dumps({"display_name": name, "language": "python", "argv": argv}, indent=2) + "\n"


def offer(keys: set[str], defaults: dict[str, str]) -> None:
    """Makes the modules and kernels those of `keys`, and no others."""
    modules = {
        MODULES / f"{key}.lua": module_text(key) for key in keys if key.split("/")[0] in defaults
    }
    kernels: dict[Path, str] = {}
    for name, version in defaults.items():
        key = f"{name}/{version}"
        modules[MODULES / name / ".modulerc.lua"] = f'module_version("{key}", "default")\n'
        if any((ENVS / key).glob("lib/python3*/site-packages/ipykernel_launcher.py")):
            kernels[KERNELS / f"{KERNEL_PREFIX}{name}" / "kernel.json"] = kernel_text(key)
    for path, text in (modules | kernels).items():
        write_file(path, text)
    for path in [*MODULES.glob("*/*"), *KERNELS.glob(f"{KERNEL_PREFIX}*/kernel.json")]:
        if path not in modules and path not in kernels:
            path.unlink()
            if not any(path.parent.iterdir()):
                path.parent.rmdir()


def set_features(names: list[str]) -> None:
    """Where this fails, the role slurm's probe catches up within a minute."""
    text = "".join(f"env_{name}\n" for name in sorted(names))
    if write_file(FEATURES, text) and os.path.exists(SLURM):
        subprocess.run([SLURM, "node-features"], capture_output=True, check=False)
