"""What a member gets for each group: a link in the home, and in a course a hand-in folder."""

import os
import pwd
from collections.abc import Callable
from pathlib import Path

from cluster_os.hand_in import TEACHERS
from cluster_os.system import Failure, log
from group_folders import GROUPS, claim, make_folder, wanted
from namesakes import swap_home
from view import View


def make_hand_in(course: Path, name: str, uid: int, teachers: int, former_uids: list[int]) -> None:
    """The student writes it, and the teachers read it. Several nodes may do this at once."""
    top = course / "hand-in"
    if not (claim(course.parent, 0o755) and claim(course, 0o750) and claim(top, 0o755)):
        raise FileExistsError("it exists with another owner or mode")
    make_folder(top, 0, 0o755)
    folder = top / name
    swap_home(folder, uid, former_uids)
    folder.mkdir(mode=0o700, exist_ok=True)
    if folder.lstat().st_uid not in (0, uid):
        raise FileExistsError("it belongs to another user")
    os.chown(folder, uid, teachers)
    folder.chmod(0o2750)


def make(view: View, account: pwd.struct_passwd, home: Path, as_user: Callable[..., None]) -> None:
    name = account.pw_name
    own = view.memberships.get(name, {})
    for group, (_, teachers) in wanted(view).items() if own else ():
        if group not in own:
            continue
        link = home / f"{group}-shared"
        try:
            if teachers and group + TEACHERS not in own:
                former_uids = view.former_uids.get(name, [])
                make_hand_in(GROUPS / group, name, account.pw_uid, teachers, former_uids)
            # Relative, so that a program that reads a brick does not enter the mount.
            if not os.path.lexists(link):
                as_user("ln", "-sT", os.path.relpath(GROUPS / group, home), str(link))
        except (Failure, FileExistsError, PermissionError) as error:
            log(f"the folders of {name} in {group} are left as they are: {error}")
