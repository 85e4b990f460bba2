"""How much space the versions get, which files fit, and which versions go."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date

from cluster_os.progress import size_text

HOUR_S = 3600
HOURLY_S, DAYS = 48 * HOUR_S, 14
# Of the disk, in percent. The versions keep this much when live files need the rest.
MIN_SHARE = 2
# Of the space above the reserve. `/shared` warns at a tenth, and jobs are stopped below that.
FREE_SHARE = 0.15
# Rather than leave out smaller files, a version leaves out whole homes.
MIN_LIMIT_BITS = 20
NAMES_SHOWN = 3

# Bytes by home or other top folder, by whether they can be rebuilt, and by the bits of a file's size.
Sizes = Counter[tuple[str, bool, int]]


@dataclass(frozen=True)
class Disk:
    """In bytes. `reserve` is what the system needs to stay free."""

    total: int
    free: int
    reserve: int

    @property
    def minimum(self) -> int:
        return self.total * MIN_SHARE // 100

    def budget(self, held: int, share: int) -> int:
        """For versions that hold `held` bytes now, and may take `share` percent."""
        kept_free = self.reserve + int((self.total - self.reserve) * FREE_SHARE)
        least = min(self.minimum, held + max(0, self.free - self.reserve // 2))
        return min(self.total * share // 100, max(least, held + self.free - kept_free))


@dataclass(frozen=True)
class Scope:
    """What a version has. None has caches."""

    has_software: bool = True
    # 0 is no limit.
    max_file_bytes: int = 0
    without: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        """What is left out."""
        more = len(self.without) - NAMES_SHOWN
        return ", ".join(
            ["caches"]
            + ["installed packages"] * (not self.has_software)
            + [f"files over {size_text(self.max_file_bytes)}"] * bool(self.max_file_bytes)
            + self.without[:NAMES_SHOWN]
            + [f"{more} more folders"] * (more > 0)
        )


@dataclass(frozen=True)
class Version:
    # The first 8 digits of restic's.
    id: str
    # The start of its pass, in seconds since 1970.
    at: float
    scope: Scope
    # It fits into the minimum, and so is the last to give way.
    is_lean: bool
    # Names the copy that was read.
    source: str = ""
    unreadable: int = 0

    @property
    def left_out(self) -> str:
        return str(self.scope) + f", {self.unreadable} unreadable" * bool(self.unreadable)


def scope_for(sizes: Sizes, budget: int) -> Scope:
    """One version takes at most half of the budget, which leaves the rest for changes."""
    room = budget // 2
    if sizes.total() <= room:
        return Scope()
    by_bits: Counter[int] = Counter()
    small: Counter[str] = Counter()
    for (folder, is_software, bits), size in sizes.items():
        if not is_software:
            by_bits[max(bits, MIN_LIMIT_BITS)] += size
            small[folder] += size * (bits <= MIN_LIMIT_BITS)
    limit, without, total = 0, [], by_bits.total()
    for bits in sorted(by_bits, reverse=True):
        if total > room and bits > MIN_LIMIT_BITS:
            limit, total = 1 << bits - 1, total - by_bits[bits]
    for folder, size in small.most_common():
        if total > room:
            without.append(folder)
            total -= size
    return Scope(False, limit, without)


def expired(versions: Sequence[Version], now: float, is_current: bool) -> list[Version]:
    """`is_current`: this node still adds to them. Then only days with a version count, so a room
    that was off for the holidays has its last two weeks."""
    last = {(date.fromtimestamp(each.at), each.is_lean): each for each in versions}
    days = sorted({day for day, _ in last})[-DAYS - 1 :]
    kept = [
        each
        for (day, _), each in last.items()
        if day in days and (is_current or now - each.at <= DAYS * 24 * HOUR_S)
    ]
    return [each for each in versions if now - each.at > HOURLY_S and each not in kept]


def next_to_drop(versions: Sequence[Version], is_urgent: bool) -> list[Version]:
    """The oldest first, and the lean ones last. In batches, as each costs a prune."""
    group = [each for each in versions if not each.is_lean] or list(versions)
    return group[: max(1, len(group) - 1 if is_urgent else len(group) // 3)]
