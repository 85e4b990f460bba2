"""Notices resets and lost groups, and remembers what this node still has to end: decision 0048.

A reset is a record in the store, beside the account's password, so it reaches every node.
"""

import json
import re
import secrets
import time
from pathlib import Path
from typing import NamedTuple

from cluster_os.system import read_json, read_text, write_file
from cluster_os.view import Values

from . import machine
from .accounts import Account, digest
from .store import Store

# What some node has done for all of them: nothing, the keys in a shared home, and the jobs too.
STAGES = ("open", "keys", "done")
STORED = re.compile(r"\$reset\$1\$([0-9a-f]{32})\$(full|own)\$(open|keys|done)")


class Reset(NamedTuple):
    id: str
    # `own`: by the account's owner, whose notebooks go on.
    kind: str
    stage: str = "open"

    @property
    def text(self) -> str:
        return "$".join(["$reset$1", *self])


def key_of(account: Account) -> str:
    return digest(f"reset {account.key}")


def reset_in(store: Store, account: Account) -> Reset | None:
    record = store.records.get(key_of(account))
    found = STORED.fullmatch(record.hash) if record else None
    return Reset(*found.groups()) if found else None


def begin(store: Store, account: Account, kind: str) -> None:
    store.set(key_of(account), Reset(secrets.token_hex(16), kind).text)


def has_newer_password(store: Store, account: Account) -> bool:
    """Than the latest reset."""
    own, reset = store.records.get(account.key), store.records.get(key_of(account))
    return own is not None and (reset is None or own.time_ms > reset.time_ms)


def advance(store: Store, account: Account, reset_id: str, stage: str) -> None:
    """Dated just after the record that it replaces, so that it never hides a later reset."""
    reset = reset_in(store, account)
    if reset and reset.id == reset_id and STAGES.index(stage) > STAGES.index(reset.stage):
        key = key_of(account)
        store.merge({key: [store.records[key].time_ms + 1, reset._replace(stage=stage).text, ""]})


class Ledger:
    """By uid, what this node has last seen of each account, and under `due` its unfinished reset."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self.entries: dict[str, Values] = read_json(path) or {}

    def follow(self, accounts: list[Account], groups: dict[str, list[str]], store: Store) -> None:
        """Call it before the hub's key files are written, as it saves the key that they had."""
        entries = {}
        for account in accounts:
            before = self.entries.get(str(account.uid))
            if before and before["key"] != account.key and before["was_open"]:
                # Every node writes this same record, and any other one wins over it.
                store.merge({key_of(account): [1, Reset(account.key, "full").text, ""]})
            reset, own = reset_in(store, account), store.records.get(account.key)
            entry: Values = {
                "key": account.key,
                "was_open": bool(account.password or own or reset),
                "groups": groups[account.name],
                "reset": reset and reset.id,
                "due": before and before["due"],
            }
            is_reset = bool(before and reset and reset.id != before["reset"])
            if is_reset:
                saved = read_text(machine.KEYS / account.name).strip()
                is_kept = own is not None and own.ssh_key == saved
                entry["due"] = {"at": int(time.time()), "hub_key": "" if is_kept else saved}
            # A process keeps the groups that it started with.
            if is_reset or (before and set(before["groups"]) - set(entry["groups"])):
                machine.end_logins(account.uid)
            entries[str(account.uid)] = entry
        self.entries = entries
        self.save()

    def due(self, account: Account) -> Values | None:
        return self.entries.get(str(account.uid), {}).get("due")

    def save(self) -> None:
        write_file(self._path, json.dumps(self.entries))
