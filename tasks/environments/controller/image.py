"""How a built folder becomes a squashfs image."""

from pathlib import Path

# A user's own environment USER/NAME is user.USER.NAME in paths and in what nodes publish.
OF_USER = "user."
# A data set is kept as an environment whose NAME starts with this. No other name has capitals.
OF_DATA = "DATA-"
# 2000-01-01, as zip cannot store the year 1970.
DATA_TIME = "946684800"


def is_background(name: str) -> bool:
    """The node is ready without it. `name` may be NAME/VERSION."""
    return name.startswith((OF_USER, OF_DATA))


def pack_command(prefix: Path, image: Path, is_data: bool = False) -> list[str]:
    time = DATA_TIME if is_data else "0"
    fixed = ["-no-xattrs", "-all-root", "-mkfs-time", "0", "-all-time", time, "-mem", "256M"]
    compression = ["-comp", "zstd", "-Xcompression-level", "3"]
    if is_data:
        # Small files are read in random order, and each would unpack a block of its neighbours.
        compression += ["-no-fragments", "-noI"]
    quiet = ["-noappend", "-quiet", "-no-progress", "-exit-on-error"]
    return ["mksquashfs", str(prefix), str(image), *quiet, *fixed, *compression]
