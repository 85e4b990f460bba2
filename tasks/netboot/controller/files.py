"""The files that are served. Only those of the last image are kept."""

import shutil
from pathlib import Path
from typing import Any

from cluster_os.live import is_live
from cluster_os.system import Failure, read_text, run, write_file

FILES = Path("/var/lib/cluster-os-netboot")
SPARE_BYTES = 2**30
# For an image of 1.0 or earlier, which names none.
RELEASED_OPTIONS = "boot=cluster-os-install console=ttyS0,115200 console=tty0 quiet"


def missing(wanted: dict[str, Any], folder: Path = FILES) -> list[str]:
    """`wanted`: `sha256` and `bytes` by name. Deletes every other file."""
    (folder / "packed").mkdir(parents=True, exist_ok=True)
    for path in [folder, *folder.rglob("*")]:
        expected = wanted.get(str(path.relative_to(folder)), {}).get("sha256")
        if path.is_dir():
            path.chmod(0o755)
        elif expected and run("sha256sum", path, timeout=None)[:64] == expected:
            path.chmod(0o644)
        else:
            path.unlink()
    names = [name for name in wanted if not (folder / name).exists()]
    # A live PC has less room than that to begin with.
    needed = sum(wanted[name]["bytes"] for name in names) + SPARE_BYTES // (16 if is_live() else 1)
    if names and shutil.disk_usage(folder).free < needed:
        raise Failure(f"{folder} needs {needed >> 20} MiB of free space")
    return names


def write_boot_folder(folder: Path, server: str) -> None:
    """The loaders, the installer and their settings, for TFTP."""
    folder.mkdir()
    run("tar", "-xf", FILES / "netboot.tar", "-C", folder)
    archive = "live.cpio" if (folder / "live.cpio").exists() else "installer.cpio"
    own = read_text(folder / "options").strip() or RELEASED_OPTIONS
    options = f"{own} cluster_os_server={server} ip=dhcp"
    grub = f"""echo 'Starting Cluster-OS'
linux /vmlinuz {options} BOOTIF=01-$net_default_mac
initrd /initrd.img /{archive}
boot
"""
    # IPAPPEND 2 adds BOOTIF.
    pxelinux = f"""DEFAULT install
LABEL install
KERNEL vmlinuz
INITRD initrd.img,{archive}
APPEND {options}
IPAPPEND 2
"""
    write_file(folder / "grub/grub.cfg", grub, 0o644)
    write_file(folder / "pxelinux.cfg/default", pxelinux, 0o644)
