"""How a built folder becomes a squashfs image."""

from pathlib import Path

# A user's own environment USER/NAME is user.USER.NAME in paths and in what nodes publish.
OF_USER = "user."


def pack_command(prefix: Path, image: Path) -> list[str]:
    fixed = ["-no-xattrs", "-all-root", "-mkfs-time", "0", "-all-time", "0", "-mem", "256M"]
    compression = ["-comp", "zstd", "-Xcompression-level", "3"]
    quiet = ["-noappend", "-quiet", "-no-progress", "-exit-on-error"]
    return ["mksquashfs", str(prefix), str(image), *quiet, *fixed, *compression]
