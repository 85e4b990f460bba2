"""The users of the configuration, as this node has last applied them."""

import hashlib
import hmac
from collections.abc import Container
from dataclasses import dataclass

from cluster_os.days import today


@dataclass(frozen=True)
class Account:
    name: str
    uid: int
    # The operator's hash.
    password: str = ""
    invitation: str = ""
    expires: str = ""

    @property
    def key(self) -> str:
        """Names the user's own credentials. It changes with each reset by the operator."""
        return digest(f"{self.name} {self.uid} {self.password} {self.invitation}")

    @property
    def is_active(self) -> bool:
        return not self.expires or today() <= self.expires

    def is_invited_by(self, token: str) -> bool:
        return not self.password and hmac.compare_digest(self.invitation[-32:], digest(token))

    @property
    def invited_until(self) -> int:
        return int(self.invitation.split(":")[1])


def digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:32]


def links_report(accounts: list[Account], used_keys: Container[str]) -> str:
    """For `user list`: the version, a digest of the invitations by name, and one bit for each.

    A list of names would exceed the 8 KiB that a node may publish.
    """
    invited = sorted((each for each in accounts if each.invitation), key=lambda each: each.name)
    used = sum(1 << at for at, each in enumerate(invited) if each.key in used_keys)
    return f"1:{digest(' '.join(each.invitation for each in invited))}:{used:x}"
