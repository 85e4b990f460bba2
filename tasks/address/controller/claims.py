"""Which of the cluster's names another machine answers for."""

from collections.abc import Collection
from ipaddress import IPv4Address

# Longer than a failover or a restart of the other machine, which must not lose its name by that.
SILENCE_S = 600


class Claims:
    def __init__(self, names: list[str]) -> None:
        self.names = names
        self.is_answering = False
        self._others: dict[str, tuple[str, float]] = {}

    def receive(self, name: str, address: str, own: str, ours: Collection[str], now: float) -> None:
        """The first keeps a name. Of two that have begun at once, the lower address does."""
        if name not in self.names or address == own or address in ours:
            return
        if not self.is_answering or name in self._others or IPv4Address(address) < IPv4Address(own):
            self._others[name] = address, now

    def taken(self, now: float) -> dict[str, str]:
        """The other machine's address, by name."""
        self._others = {k: v for k, v in self._others.items() if now - v[1] < SILENCE_S}
        return {name: address for name, (address, _) in self._others.items()}

    def free(self, now: float) -> list[str]:
        taken = self.taken(now)
        return [name for name in self.names if name not in taken]
