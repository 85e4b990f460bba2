"""Tries a new kernel once. GRUB keeps the running one as its default until `accept` is called."""

import os
import re
import shutil
from pathlib import Path

from cluster_os.system import Failure, read_text, run, write_file

BOOT = Path("/boot")
MENU = BOOT / "grub/grub.cfg"
DEFAULTS = Path("/etc/default/grub.d/zz-cluster-os.cfg")
# While it names the running kernel, a timer reboots the machine after 30 minutes.
ON_TRIAL = Path("/var/lib/cluster-os-system/kernel-on-trial")
SETTINGS = """# Written by the role system of Cluster-OS.
GRUB_DEFAULT=saved
GRUB_SAVEDEFAULT=false
GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX panic=10 systemd.crash_reboot=1"
"""
# What the first menu of the Debian image has: images/base/debian-disk.
IMAGE_SETTINGS = """GRUB_DISTRIBUTOR=Debian
GRUB_TIMEOUT=1
GRUB_TERMINAL=console
GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX console=ttyS0,115200 console=tty0"
GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX systemd.default_timeout_start_sec=600"
GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX systemd.default_device_timeout_sec=600"
"""
TIMEOUT_S = 1800


def running() -> str:
    return os.uname().release


def newest(boot: Path = BOOT) -> str:
    """Of the running kernel's flavour. Empty in a container."""

    def split(release: str) -> tuple[str, list[int]]:
        version = re.sub(r"(?:-[a-z][a-z0-9]*)+$", "", release)
        return release[len(version) :], [int(n) for n in re.findall(r"\d+", version)]

    releases = [each.name.removeprefix("vmlinuz-") for each in boot.glob("vmlinuz-*")]
    alike = [each for each in releases if split(each)[0] == split(running())[0]]
    return max(alike, key=split, default="")


def is_ours() -> bool:
    """On the Debian image, no package installs the boot loader or keeps it current."""
    info = Path("/var/lib/dpkg/info")
    has_package = any((info / f"{name}.list").exists() for name in ("grub-pc", "grub-efi-amd64"))
    return Path("/usr/lib/cluster-os-image").exists() and not has_package


def can_try() -> bool:
    """GRUB must be able to note that it has tried, which it cannot on LVM, RAID, Btrfs or ZFS."""
    if not MENU.exists() or not shutil.which("grub-probe"):
        return False
    kind, layers = (run("grub-probe", f"--target={t}", MENU).strip() for t in ("fs", "abstraction"))
    return kind in ("ext2", "fat", "xfs") and layers == ""


def entry_of(release: str, menu: str) -> str:
    own = re.search(rf"'(gnulinux-{re.escape(release)}-advanced-[^']+)'", menu)
    if own is None:
        raise Failure(f"{MENU} has no entry for the kernel {release}")
    submenu = re.search(r"'(gnulinux-advanced-[^']+)'", menu)
    return f"{submenu[1]}>{own[1]}" if submenu else own[1]


def install_loader() -> None:
    """For BIOS and UEFI alike, as the disk may move to another machine."""
    if not is_ours():
        return
    if not os.path.ismount(BOOT / "efi"):
        raise Failure("/boot/efi is not mounted, so the boot loader cannot be updated")
    uefi = ["--target=x86_64-efi", "--bootloader-id=debian", "--uefi-secure-boot"]
    run("grub-install", *uefi, "--force-extra-removable", "--no-nvram", timeout=TIMEOUT_S)
    disk = run("grub-probe", "--target=disk", BOOT).strip()
    run("grub-install", "--target=i386-pc", disk, timeout=TIMEOUT_S)
    # The signed GRUB reads this file first. With the image's, it would not find its saved default.
    menu = (BOOT / "efi/EFI/debian/grub.cfg").read_text()
    (BOOT / "efi/EFI/BOOT/grub.cfg").write_text(menu)
    os.sync()


def keep_running_kernel() -> None:
    """Before an update, so that a power cut during it boots what is known to work."""
    if not can_try():
        return
    if not (BOOT / "grub/i386-pc").exists():
        install_loader()
    is_new = write_file(DEFAULTS, SETTINGS + IMAGE_SETTINGS * is_ours(), 0o644)
    if is_new or "saved_entry" not in read_text(MENU):
        run("update-grub", timeout=TIMEOUT_S)
    if read_text(ON_TRIAL).strip() != running():
        run("grub-set-default", entry_of(running(), read_text(MENU)))
    os.sync()


def try_once(release: str, is_timed: bool = True) -> None:
    if can_try():
        if is_timed:
            write_file(ON_TRIAL, f"{release}\n", 0o644)
        run("grub-reboot", entry_of(release, read_text(MENU)))


def accept() -> None:
    """GRUB goes back to booting the newest kernel, which is the running one."""
    if can_try() and newest() == running():
        run("grub-editenv", "-", "unset", "saved_entry")
        os.sync()
    ON_TRIAL.unlink(missing_ok=True)
