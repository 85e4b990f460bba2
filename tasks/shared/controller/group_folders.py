"""Each group's folders: `common` for all its members, and `handouts` that only its teachers write.

They lie in a folder that only root can write, so no link of a user leads root elsewhere.
"""

import grp
import os
from pathlib import Path

from system import MOUNT, STATE, read_object, write_json
from view import View

GROUPS = MOUNT / "groups"
TEACHERS = "-teachers"
# The volume, and the groups whose folders this node has seen to.
DONE = STATE / "group-folders-v1.json"


def wanted(view: View) -> dict[str, list[int]]:
    """With the gids of members and teachers. A group of the system, such as sudo, has another gid."""
    local = {each.gr_name: each.gr_gid for each in grp.getgrall()} if view.groups else {}
    own = {name: gid for name, gid in view.groups.items() if local.get(name) == gid}
    return {
        name: [gid, own.get(name + TEACHERS, 0)]
        for name, gid in own.items()
        if not name.endswith(TEACHERS)
    }


def are_due(view: View, source: str) -> bool:
    groups = wanted(view)
    return bool(groups) and read_object(DONE) != {"source": source, "groups": groups}


def make_folder(path: Path, gid: int, mode: int) -> None:
    """Several nodes may do this at once, and one of them may not know the teachers yet."""
    path.mkdir(mode=0o700, exist_ok=True)
    if gid:
        os.chown(path, 0, gid)
    path.chmod(mode)


def make(view: View, source: str) -> None:
    groups = wanted(view)
    try:
        make_folder(GROUPS, 0, 0o755)
        for name, (members, teachers) in groups.items():
            make_folder(GROUPS / name, members, 0o750)
            make_folder(GROUPS / name / "common", members, 0o2770)
            make_folder(GROUPS / name / "handouts", teachers, 0o2775)
    except PermissionError:
        # A site's own export may not let root do it.
        if not view.nfs:
            raise
    write_json(DONE, {"source": source, "groups": groups})
