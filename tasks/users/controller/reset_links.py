"""Links that replace a password without the operator's key: decision 0022.

A link is stored in place of the password's hash, so nodes of every release pass it on.
"""

import hmac
import re
import secrets
import time
from collections.abc import Mapping
from typing import NamedTuple

from .accounts import Account, digest
from .store import Record

VALID_S = 3 * 86400
# An operator's token ends with the second of its making: agent/src/cli/users/invitations.ts.
DATED = re.compile(r"[0-9a-f]{32}([0-9a-f]{8})")
# So long, a link that no account has yet counts as on its way.
ARRIVAL_S = 3600
STORED = re.compile(r"\$link\$1\$(\d{1,12})\$([0-9a-f]{32})")


class Link(NamedTuple):
    until_s: int
    digest: str

    def matches(self, token: str) -> bool:
        return hmac.compare_digest(self.digest, digest(token))


def new_link() -> tuple[str, str]:
    """The token, and what to store."""
    token = secrets.token_hex(16)
    return token, stored_link(int(time.time()) + VALID_S, digest(token))


def stored_link(until_s: int, token_digest: str) -> str:
    return f"$link$1${until_s}${token_digest}"


def is_recent(token: str) -> bool:
    found = DATED.fullmatch(token)
    return found is not None and abs(time.time() - int(found[1], 16)) < ARRIVAL_S


def link_in(record: Record | None) -> Link | None:
    found = STORED.fullmatch(record.hash) if record else None
    return Link(int(found[1]), found[2]) if found else None


def state_of(account: Account, record: Record | None) -> str:
    """`set` or `none` for a password, or `unused` or `expired` for a link of either kind."""
    if link := link_in(record):
        until_s = link.until_s
    elif record or account.password:
        return "set"
    elif account.invitation:
        until_s = account.invited_until
    else:
        return "none"
    return "unused" if time.time() <= until_s and account.is_active else "expired"


def resets_report(accounts: list[Account], records: Mapping[str, Record]) -> str:
    """For `user list`: the version, a digest of all names, and the bits of unused and
    expired links, and of passwords that users have set."""
    ordered = sorted(accounts, key=lambda each: each.name)
    bits = {"unused": 0, "expired": 0, "set": 0}
    for at, each in enumerate(ordered):
        if record := records.get(each.key):
            bits[state_of(each, record)] |= 1 << at
    names = digest(" ".join(each.name for each in ordered))
    return ":".join(["1", names, *(f"{each:x}" for each in bits.values())])
