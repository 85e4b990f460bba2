"""What a member gets for each group: a link in the home, and in a course a hand-in folder."""

import os
import pwd
import stat
from collections.abc import Callable
from pathlib import Path

from cluster_os.hand_in import TEACHERS
from cluster_os.system import Failure, log

from .group_folders import GROUPS, claim, make_folder
from .namesakes import swap_home
from .view import View

# By a name of this node's own. If another node looks up a link while a brick makes it, GlusterFS
# can end with two different links of that name, and then answers it with an input/output error.
LINK = 'ln -sfT "$1" "$2"; mv -nT "$2" "$3" || :; rm -f "$2"'


def make_hand_in(course: Path, name: str, uid: int, teachers: int, former_uids: list[int]) -> None:
    """The student writes it, and the teachers read it. Several nodes may do this at once."""
    top = course / "hand-in"
    if not (claim(course.parent, 0o755) and claim(course, 0o750) and claim(top, 0o755)):
        raise FileExistsError("it exists with another owner or mode")
    if stat.S_IMODE(top.lstat().st_mode) != 0o755:
        make_folder(top, 0, 0o755)
    folder = top / name
    swap_home(folder, uid, former_uids)
    folder.mkdir(mode=0o700, exist_ok=True)
    about = folder.lstat()
    if about.st_uid not in (0, uid):
        raise FileExistsError("it belongs to another user")
    # Each of these waits for the folder's leases to end, even if it changes nothing.
    if (about.st_uid, about.st_gid, stat.S_IMODE(about.st_mode)) != (uid, teachers, 0o2750):
        os.chown(folder, uid, teachers)
        folder.chmod(0o2750)


def make(
    view: View,
    groups: dict[str, list[int]],
    account: pwd.struct_passwd,
    home: Path,
    as_user: Callable[..., None],
) -> None:
    """`groups`: of group_folders.wanted."""
    name = account.pw_name
    own = view.memberships.get(name, {})
    for group, (_, teachers) in groups.items():
        if group not in own:
            continue
        link = home / f"{group}-shared"
        try:
            if teachers and group + TEACHERS not in own:
                former_uids = view.former_uids.get(name, [])
                make_hand_in(GROUPS / group, name, account.pw_uid, teachers, former_uids)
            # Relative, so that a program that reads a brick does not enter the mount.
            if not os.path.lexists(link):
                target, draft = os.path.relpath(GROUPS / group, home), f".link-{view.address}"
                as_user("sh", "-ec", LINK, "sh", target, str(home / draft), str(link))
        except (Failure, FileExistsError, PermissionError) as error:
            log(f"the folders of {name} in {group} are left as they are: {error}")
