"""Takes the homes that `cluster-os user purge` has deleted out of the versions.

It goes by what it finds, so a node that was off during the purge catches up.
"""

import pwd
from collections import defaultdict
from pathlib import Path

from .files import literal
from .store import Store


def is_purged(store: Store, uid: int, name: str) -> bool:
    """A removed user's home stays as NAME@UID while another person has the name."""
    name = name.partition("@")[0]
    for each in (name, f"{name}@{uid}"):
        try:
            if Path(store.top, "home", each).lstat().st_uid == uid:
                return False
        except FileNotFoundError:
            continue
    return True


def candidates(store: Store) -> list[tuple[int, str]]:
    """The homes in the versions whose owner has no account."""
    uids = {each.pw_uid for each in pwd.getpwall()}
    homes = [key.split(" ", 1) for key in store.homes]
    return [(int(uid), name) for uid, name in homes if int(uid) not in uids]


def purge(store: Store, homes: list[tuple[int, str]]) -> None:
    """Only the versions of that owner's time change, as others may have had the name."""
    spans = {name_uid: store.homes[f"{name_uid[0]} {name_uid[1]}"] for name_uid in homes}
    ids_by_names = defaultdict(list)
    for each in store.versions:
        names = sorted(
            name for (_, name), (first, last) in spans.items() if first <= each.at <= last
        )
        if names:
            ids_by_names[tuple(names)].append(each.id)
    can_rewrite = "rewrite" in store.repository.read("help")
    for folders, ids in ids_by_names.items():
        if can_rewrite:
            patterns = [f"--exclude={literal(f'{store.top}/home/{name}')}" for name in folders]
            store.repository.read("rewrite", "--forget", *patterns, *ids)
        else:
            # Debian 12's restic.
            store.forget([each for each in store.versions if each.id in ids])
    store.repair()
    store.prune("--max-unused=0")
    for uid, name in homes:
        del store.homes[f"{uid} {name}"]
    store.save()
