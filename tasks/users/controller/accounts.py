"""The users of the configuration, as the playbook has written them."""

import hashlib
import hmac
import pwd
import time
from dataclasses import dataclass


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
        return not self.expires or time.strftime("%Y-%m-%d", time.gmtime()) <= self.expires

    @property
    def exists(self) -> bool:
        """While the playbook runs, the name may already be another person's."""
        try:
            return pwd.getpwnam(self.name).pw_uid == self.uid
        except KeyError:
            return False

    def is_invited_by(self, token: str) -> bool:
        return not self.password and hmac.compare_digest(self.invitation[-32:], digest(token))

    @property
    def invited_until(self) -> int:
        return int(self.invitation.split(":")[1])


def digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:32]
