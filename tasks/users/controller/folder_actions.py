"""What any user may ask about folders that users share: `cluster-os folder`, and decision 0055."""

import os
from collections.abc import Callable

from cluster_os.hand_in import GROUPS
from cluster_os.page_requests import Request, confirm
from cluster_os.system import Failure

from .class_actions import ENDS, check_new_team, check_room, team_named
from .classes import Classes, Folder, text_of
from .survey import User

MAX_OWN = 20
NEXT_LOGIN = "Logins and notebooks that start from now on can open it."


def names_on_disk() -> set[str]:
    """A folder outlasts its group and its owner. This may hang, so call it without the lock."""
    if not os.path.ismount(GROUPS.parent):
        raise Failure(f"{GROUPS.parent} is not mounted on this node")
    return set(os.listdir(GROUPS)) if GROUPS.is_dir() else set()


def user_named(classes: Classes, name: str) -> User:
    for user in classes.users:
        if user["name"] == name:
            return user
    raise Failure(f"there is no user {name[:64]}")


def own_group(me: User, name: str) -> str:
    return f"{me['name']}.{team_named(me['name'], name.removeprefix(me['name'] + '.'), 'folder')}"


def set_invited(classes: Classes, group: str, me: User, uids: set[int]) -> None:
    classes.store.set(f"{group} folder {me['uid']}", text_of({"invited": sorted(uids)}))


def set_member(classes: Classes, group: str, user: User, is_member: bool) -> None:
    classes.store.set(f"{group} member {user['uid']}", text_of({"is_member": is_member}))


def folder_of(classes: Classes, me: User, name: str) -> tuple[str, Folder]:
    for group in (f"{me['name']}.{name}", name):
        if (folder := classes.folders().get(group)) and me in folder.invited:
            return group, folder
    raise Failure(f"no folder {name[:64]} is shared with you; see: cluster-os folder list")


def share(classes: Classes, me: User, request: Request) -> list[str]:
    group, folders = own_group(me, request["name"]), classes.folders()
    users = [user_named(classes, name) for name in request["users"].split()]
    before = folders.get(group)
    if before is None or before.owner != me["uid"]:
        if before or group in request["on_disk"].split():
            raise Failure(f"{group} is a folder of somebody else. Choose another name")
        if sum(each.owner == me["uid"] for each in folders.values()) >= MAX_OWN:
            raise Failure(f"you have {MAX_OWN} folders. Use one of them again")
        check_new_team(classes, me["name"], group.rpartition(".")[2])
        check_room(classes, [me])
        set_member(classes, group, me, True)
    invited = [*(before.invited if before else []), *users]
    set_invited(classes, group, me, {user["uid"] for user in invited})
    waiting = [e["name"] for e in users if e != me and not (before and e in before.members)]
    lines = [f"The folder is ~/{group}-shared/common. {NEXT_LOGIN}"]
    return lines + [f"Ask {name} to run: cluster-os folder join {group}" for name in waiting]


def unshare(classes: Classes, me: User, request: Request) -> list[str]:
    group, folder = folder_of(classes, me, request["name"])
    if folder.owner != me["uid"]:
        raise Failure(f"only its owner decides who shares {group}")
    users = [user_named(classes, name) for name in request["users"].split()]
    if me in users:
        raise Failure(f"to leave it yourself, run: cluster-os folder leave {group}")
    if strangers := [user["name"] for user in users if user not in folder.invited]:
        raise Failure(f"{group} is not shared with {strangers[0]}")
    losing = [user["name"] for user in users if user in folder.members]
    confirm(request, [f"{name} loses {group}. Their {ENDS}." for name in losing])
    set_invited(classes, group, me, {user["uid"] for user in folder.invited if user not in users})
    # So that sharing it again needs their consent again.
    for user in users:
        set_member(classes, group, user, False)
    return [f"{group} is no longer shared with {user['name']}." for user in users]


def join(classes: Classes, me: User, request: Request) -> list[str]:
    group, folder = folder_of(classes, me, request["name"])
    if me not in folder.members:
        check_room(classes, [me])
        set_member(classes, group, me, True)
    return [f"The folder is ~/{group}-shared/common. {NEXT_LOGIN}"]


def leave(classes: Classes, me: User, request: Request) -> list[str]:
    group, folder = folder_of(classes, me, request["name"])
    if me not in folder.members:
        raise Failure(f"you have not joined {group}")
    confirm(request, [f"You lose {group}, and its files stay. Your {ENDS}."])
    set_member(classes, group, me, False)
    return [f"You have left {group}."]


def listed(classes: Classes, me: User, _: Request) -> list[str]:
    lines = []
    for group, folder in classes.folders().items():
        if me in folder.invited:
            users = sorted(folder.invited, key=lambda e: (e["uid"] != folder.owner, e["name"]))
            names = [e["name"] + " (has not joined)" * (e not in folder.members) for e in users]
            lines.append(f"{group}: {', '.join(names)}")
    return lines or ["You share no folder. Make one: cluster-os folder share NAME USER"]


ACTIONS: dict[str, Callable[[Classes, User, Request], list[str]]] = {
    "share": share,
    "unshare": unshare,
    "join": join,
    "leave": leave,
    "list": listed,
}
