"""This node's side of a login: /etc/shadow, the keys that sshd reads, and open sessions."""

import ctypes
import json
import os
import threading
from collections.abc import Callable
from pathlib import Path

from cluster_os.system import log, read_json, read_text, run, succeeds, write_file

from .accounts import Account
from .reset_links import link_in
from .store import HASH, Store

STATE = Path("/var/lib/cluster-os-logins")
# By user: the account's `key`, and the `hashes` that this program may have left in /etc/shadow.
APPLIED = STATE / "applied-v1.json"
# The uids that could log in at the last pass.
ACTIVE = STATE / "active-v1.json"
KEYS = Path("/etc/ssh/cluster-os-own-keys")
IN_MOVED_TO = 0x80


def shadow_hashes() -> dict[str, str]:
    lines = (line.split(":") for line in read_text(Path("/etc/shadow")).splitlines())
    return {fields[0]: fields[1] for fields in lines if len(fields) > 1}


def watch_shadow(on_change: Callable[[], None]) -> None:
    libc = ctypes.CDLL(None)
    events = libc.inotify_init1(os.O_CLOEXEC)
    if libc.inotify_add_watch(events, b"/etc", IN_MOVED_TO) < 0:
        return log("cannot watch /etc: a new password takes up to a minute to reach other nodes")

    def follow() -> None:
        while batch := os.read(events, 2**16):
            if b"shadow\0" in batch:
                on_change()

    threading.Thread(target=follow, daemon=True).start()


def wanted_hash(account: Account, store: Store) -> str:
    if own := store.records.get(account.key):
        return "*" if link_in(own) else own.hash
    return account.password or "*"


def sync_passwords(accounts: list[Account], store: Store) -> None:
    """Takes what `passwd` has changed into the store, and then makes /etc/shadow follow the store."""
    found, before = shadow_hashes(), read_json(APPLIED) or {}
    for name, last in before.items():
        if HASH.fullmatch(found.get(name, "")) and found[name] not in last["hashes"]:
            log(f"{name} has a new password")
            store.set(last["key"], found[name])
    wanted = {each: wanted_hash(each, store) for each in accounts if each.name in found}

    def record(hashes_of: Callable[[Account], list[str]]) -> None:
        write_file(
            APPLIED, json.dumps({e.name: {"key": e.key, "hashes": hashes_of(e)} for e in wanted})
        )

    if lines := [f"{e.name}:{hashed}\n" for e, hashed in wanted.items() if found[e.name] != hashed]:
        # After a crash, neither hash may pass for a change by the user.
        record(lambda each: [found[each.name], wanted[each]])
        run("chpasswd", "--encrypted", stdin="".join(lines))
    record(lambda each: [wanted[each]])


def write_keys(accounts: list[Account], store: Store) -> None:
    keys = {
        e.name: own.ssh_key for e in accounts if (own := store.records.get(e.key)) and own.ssh_key
    }
    for path in KEYS.iterdir():
        if path.name not in keys:
            path.unlink()
    for name, key in keys.items():
        write_file(KEYS / name, f"{key}\n", 0o644)


def end_logins(uid: int) -> None:
    """Each command fails if there is nothing to end. Without logind, only the second works."""
    succeeds("loginctl", "terminate-user", str(uid))
    succeeds("pkill", "-9", "-U", str(uid), "^sshd")


def end_sessions(accounts: list[Account]) -> None:
    """Of users who have expired or were removed. The role slurm cancels the jobs of the latter."""
    active = {each.uid for each in accounts if each.is_active}
    for uid in set(read_json(ACTIVE) or []) - active:
        end_logins(uid)
    write_file(ACTIVE, json.dumps(sorted(active)))
