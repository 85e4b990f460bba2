"""Each group's folders: `common` for all its members, and `handouts` that only its teachers write.
A course also has `teachers`, which only they open, and a team has only `common`.

They lie in a folder that only root can write, so no link of a user leads root elsewhere.
"""

import grp
import os
import stat
import time
from pathlib import Path

from cluster_os.class_changes import TEAM_GIDS
from cluster_os.hand_in import TEACHERS
from cluster_os.system import log, write_file
from cluster_os.view import Values

from . import course_common
from .system import MOUNT, NAME, STATE, read_object, write_json
from .view import View

GROUPS = MOUNT / "groups"
# The volume, and the groups whose folders this node has seen to.
DONE = STATE / "group-folders-v3.json"
# For folders that an NFS server has refused.
RETRY_S = 60
# The playbook includes it in Git's settings.
HANDOUTS = Path(f"/etc/cluster-os-{NAME}-handouts.gitconfig")
# The login profile makes it the system's settings of Git, for all but root.
PROJECTS = Path(f"/etc/cluster-os-{NAME}-projects.gitconfig")


def trust_repositories(view: View) -> None:
    """Git refuses another user's repository. Handouts get templates/git-remote.j2 for a clone."""
    courses = sorted(name for name in view.groups if name + TEACHERS in view.groups)
    lines = [
        f'[url "cluster-os-{NAME}::{path}"]\n  insteadOf = {path}\n  insteadOf = file://{path}\n'
        for path in (f"{GROUPS / name}/handouts/" for name in courses)
    ]
    write_file(HANDOUTS, "".join(lines), 0o644)
    # Not in a course or its teams, where a student's repository could run a program as the teacher.
    others = [name for name, gid in view.groups.items() if gid not in TEAM_GIDS]
    projects = sorted(e for e in others if e not in courses and not e.endswith(TEACHERS))
    lines = [f"  directory = {GROUPS / name}/common/*\n" for name in projects]
    write_file(PROJECTS, "".join(["[include]\n  path = /etc/gitconfig\n[safe]\n", *lines]), 0o644)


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
    done = read_object(DONE)
    if done.get("refused") and time.time() - DONE.stat().st_mtime > RETRY_S:
        return True
    return bool(groups) and (done.get("source"), done.get("groups")) != (source, groups)


def warnings() -> list[Values]:
    if not (names := read_object(DONE).get("refused")):
        return []
    what = f"the file server refuses to make the folders of {', '.join(names[:5])} in {GROUPS}"
    fix = "export it with no_root_squash, and delete any of these that root does not own"
    return [{"what": what, "fix": fix}]


def make_folder(path: Path, gid: int, mode: int) -> None:
    """Several nodes may do this at once, and one of them may not know the teachers yet."""
    path.mkdir(mode=0o700, exist_ok=True)
    if gid:
        os.chown(path, 0, gid)
    path.chmod(mode)


def claim(path: Path, mode: int) -> bool:
    """Creates the folder. False for one that the site has made, which may hold a user's links."""
    path.mkdir(mode=0o700, exist_ok=True)
    about = path.lstat()
    return about.st_uid == 0 and about.st_mode in (stat.S_IFDIR | 0o700, stat.S_IFDIR | mode)


def make(view: View, source: str) -> None:
    """A folder that cannot be made holds up no home and no job. It is tried again at the next change."""
    groups, before, failed = wanted(view), read_object(DONE), []
    # Each step waits for the folder's leases to end, even if it changes nothing.
    done = before.get("groups", {}) if before.get("source") == source else {}
    for name, (members, teachers) in groups.items():
        is_done = done.get(name) == groups[name] and name not in before.get("failed", groups)
        try:
            if is_done and (GROUPS / name).is_dir():
                continue
            if not claim(GROUPS, 0o755) or not claim(GROUPS / name, 0o750):
                raise FileExistsError("it exists with another owner or mode")
            make_folder(GROUPS, 0, 0o755)
            make_folder(GROUPS / name, members, 0o750)
            if teachers:
                course_common.protect(GROUPS / name / "common", members, teachers)
            else:
                make_folder(GROUPS / name / "common", members, 0o2770)
            if members not in TEAM_GIDS:
                make_folder(GROUPS / name / "handouts", teachers, 0o2775)
            if teachers and claim(GROUPS / name / "teachers", 0o2770):
                make_folder(GROUPS / name / "teachers", teachers, 0o2770)
        except OSError as error:
            log(f"{GROUPS / name} is left as it is: {error}")
            failed.append(name)
    refused = failed if view.nfs else []
    write_json(DONE, {"source": source, "groups": groups, "failed": failed, "refused": refused})
    DONE.touch()
