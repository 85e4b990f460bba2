"""Gives a server the names that it has missed, while the third server is away.

GlusterFS heals only when all three are up, and a name that only one of two has cannot be opened. A
client that knows only those two repairs each name that it looks up. The file's content stays marked
as missing, so it is read from the whole copy: docs/development/decisions/0039-two-of-three.md."""

import errno
import os
import re
import stat
from contextlib import suppress
from pathlib import Path

from cluster_os.system import Failure, read_text

from . import gluster
from .gfapi import Client, Handle
from .heal_queue import INDEX, gfid_path
from .system import NAME, read_settings

LOG = Path(f"/var/log/glusterfs/{NAME}-catch-up.log")
STANZA = re.compile(r"(?ms)^volume (\S+)\n(.*?)^end-volume")
# Any other heal would clear marks and index entries that the third server needs.
OPTIONS = {
    "data-self-heal": "off",
    "metadata-self-heal": "off",
    "entry-self-heal": "off",
    "quorum-type": "fixed",
    "quorum-count": "2",
}
# A mark counts the missed changes of content, attributes and names.
ATTRIBUTES, NAMES = slice(4, 8), slice(8, 12)
# The name is gone from both bricks, or neither copy of it is known to be right.
FINAL = (errno.ENOENT, errno.ESTALE, errno.EIO)


def volfile_for(whole: str, ids: list[str]) -> str:
    """The volume's client with only these bricks. Its locks and marks keep their names."""
    stanzas = dict(STANZA.findall(whole))
    kept = {name: stanzas[name] for name in ids}
    if len(ids) > 1:
        name = f"{NAME}-replicate-0"
        options = dict(re.findall(r"option (\S+) (.*)", stanzas[name]))
        options |= OPTIONS | {"afr-pending-xattr": ",".join(ids)}
        lines = ["type cluster/replicate", *(f"option {k} {v}" for k, v in options.items())]
        kept[name] = "".join(f"    {line}\n" for line in [*lines, f"subvolumes {' '.join(ids)}"])
    return "".join(f"volume {name}\n{body}end-volume\n" for name, body in kept.items())


def marked(brick: Path, other_id: str, part: slice) -> dict[str, Path]:
    """By gfid, and parents first: this brick's entries of which the other has missed that part."""
    found = {}
    for gfid in os.listdir(brick / INDEX):
        path = gfid_path(brick, gfid)
        with suppress(OSError):
            # That of a folder is a link. A user's link has a second name.
            about = path.lstat()
            if stat.S_ISLNK(about.st_mode) and about.st_nlink == 1:
                path = Path(os.path.realpath(path))
            if any(os.getxattr(path, f"trusted.afr.{other_id}", follow_symlinks=False)[part]):
                found[gfid] = path
    return dict(sorted(found.items(), key=lambda pair: len(pair[1].parts)))


def names_in(folder: Path) -> set[str]:
    with suppress(FileNotFoundError):
        return {name for name in os.listdir(folder) if not name.startswith(".glusterfs")}
    return set()


class CatchUp:
    def __init__(self, brick: str, own_id: str, other_id: str) -> None:
        self.brick, self.own_id, self.other_id = Path(brick), own_id, other_id
        whole = read_text(gluster.GLUSTERD / "vols" / NAME / f"{NAME}.tcp-fuse.vol")
        # In the order of the volume, in which all clients take their locks.
        ids = [name for name, _ in STANZA.findall(whole) if name in (own_id, other_id)]
        if len(ids) != 2:
            raise Failure("the list of bricks has changed")
        self.pair = Client(NAME, volfile_for(whole, ids), LOG)
        self.other = Client(NAME, volfile_for(whole, [other_id]), LOG)
        # Each of the two has missed names there, so only the third server knows which are right.
        self.disputed: set[str] = set()
        self.error = ""

    def run(self) -> int:
        """Returns the number of folders that have to wait for the third server."""
        done: set[str] = set()
        # A folder that is made on the other brick gets marked, and so is due in the next round.
        while due := self.due(done):
            # A renamed folder can get its new name only after it has lost the old one.
            for gfid, folder in due.items():
                self.repair(gfid, folder, only_deleted=True)
            count = len(done)
            for gfid, folder in due.items():
                if self.repair(gfid, folder):
                    done.add(gfid)
            if len(done) == count:
                break
        # Also after a failure, which would otherwise keep users from all repaired files.
        for gfid, path in marked(self.brick, self.other_id, ATTRIBUTES).items():
            self.copy_owner(gfid, path)
        if due:
            raise Failure(self.error)
        return len(self.disputed)

    def copy_owner(self, gfid: str, path: Path) -> None:
        """A repaired name belongs to root, and each brick checks a user's rights by itself."""
        try:
            if not self.is_disputed(gfid, ATTRIBUTES):
                with self.other.open(gfid) as entry:
                    self.other.copy_owner(path, entry)
        except OSError as error:
            if error.errno not in FINAL:
                raise Failure(str(error)) from error

    def due(self, done: set[str]) -> dict[str, Path]:
        folders = marked(self.brick, self.other_id, NAMES)
        return {k: v for k, v in folders.items() if k not in done}

    def names_on_other(self, gfid: str) -> set[str]:
        """Empty if it lacks that folder."""
        try:
            with self.other.open(gfid) as folder:
                return self.other.names(folder)
        except OSError as error:
            if error.errno not in FINAL:
                raise
        return set()

    def repair(self, gfid: str, path: Path, only_deleted: bool = False) -> bool:
        """Whether nothing is left to do in that folder."""
        try:
            own, others = names_in(path), self.names_on_other(gfid)
            if not (names := others - own if only_deleted else others | own):
                return True
            if self.is_disputed(gfid, NAMES):
                self.disputed.add(gfid)
                return True
            with self.pair.open(gfid) as folder:
                # All names are tried, as one may wait for another.
                return all([self.look_up(folder, name) for name in sorted(names)])  # noqa: C419
        except OSError as error:
            self.error = str(error)
            return False

    def is_disputed(self, gfid: str, part: slice) -> bool:
        with self.other.open(gfid) as entry:
            try:
                return any(self.other.attribute(entry, f"trusted.afr.{self.own_id}")[part])
            except OSError as error:
                if error.errno != errno.ENODATA:
                    raise
        return False

    def look_up(self, folder: Handle, name: str) -> bool:
        try:
            self.pair.look_up(folder, name)
        except OSError as error:
            if error.errno not in FINAL:
                self.error = str(error)
                return False
        return True


def run(other: str) -> int:
    """For the server with that address. It connects only if there is something to do."""
    local, own = gluster.read_local(), read_settings()["address"]
    if local is None or not {own, other} <= local.bricks.keys():
        raise Failure("the list of bricks has changed")
    ids = dict(zip(local.bricks, local.brick_ids, strict=True))
    if not any(marked(Path(local.bricks[own]), ids[other], part) for part in (NAMES, ATTRIBUTES)):
        return 0
    return CatchUp(local.bricks[own], ids[own], ids[other]).run()
