"""Which volume is the cluster's, who creates it, and which server comes or goes next. Pure functions
of the view, so all nodes agree. The volume's own list of bricks is the record of who serves."""

import hashlib
from collections.abc import Callable, Sequence
from dataclasses import replace

from .view import COPIES, NO_DISK, Size, View, Volume


def known_volumes(view: View, own: list[Volume]) -> list[Volume]:
    """The newest record of each volume that any member remembers, by id."""
    records = own + [
        each for each in (view.report(address).volume for address in view.nodes) if each
    ]
    newest = []
    for volume_id in sorted({each.id for each in records} - set(view.abandon)):
        same = [each for each in records if each.id == volume_id]
        used = any(each.used for each in same)
        newest.append(replace(max(same, key=lambda each: each.version), used=used))
    return newest


def rivals(volumes: list[Volume]) -> list[Volume]:
    """Clusters that began apart bring a volume each. If several have files, the operator chooses."""
    used = [each for each in volumes if each.used]
    return used if len(used) > 1 else []


def choose(volumes: list[Volume], current_id: str) -> Volume | None:
    if rivals(volumes):
        return next((each for each in volumes if each.id == current_id), None)
    return min(volumes, key=lambda each: not each.used, default=None)


def is_founder(view: View) -> bool:
    """The first node; or, if the role does not work on that one, the first where it does."""
    eligible = [node for node in view.nodes.values() if node.state == "up" and node.may_serve]
    eligible.sort(key=lambda node: node.tier)
    first = eligible[:1] + [node for node in eligible if node.report][:1]
    return any(node.address == view.address for node in first)


def leaving(view: View, volume: Volume) -> list[str]:
    """Servers that are to be replaced."""
    overdue = {
        each
        for server in volume.servers
        if view.is_up(server)
        for each in view.report(server).overdue
        if each == server or not view.is_up(each)
    }
    return [each for each in volume.servers if each in overdue or not view.node(each).may_serve]


def vacancies(view: View, volume: Volume) -> int:
    return max(0, COPIES - len(volume.servers) + len(leaving(view, volume)))


def applicants(view: View, volume: Volume) -> list[str]:
    """While a copy is missing: the nodes that may take it if they have room. Wired and steady
    machines come first, and among those the largest disk, as the smallest limits the volume."""
    found = [
        node.address
        for node in view.nodes.values()
        if node.state == "up" and node.may_serve and (node.report or node.address == view.address)
        if node.address not in volume.servers
    ]
    tiers = {each: view.node(each).tier for each in found}
    found.sort(key=lambda each: (tiers[each] // 10, -view.report(each).disk_mib, tiers[each]))
    return found if vacancies(view, volume) else []


def need_of(view: View, volume: Volume) -> Size | None:
    """The most that a server reports, because one that is behind holds less."""
    needs = [
        need for each in filter(view.is_up, volume.servers) if (need := view.report(each).need)
    ]
    return Size(max(e.mib for e in needs), max(e.inodes for e in needs)) if needs else None


def fits(view: View, volume: Volume, spare: str) -> bool:
    need, room = need_of(view, volume), view.report(spare).room
    return not (need and room) or (room.mib >= need.mib and room.inodes >= need.inodes)


def is_downgrade(view: View, volume: Volume, spare: str) -> bool:
    """The smallest disk limits the volume. A server that may return keeps its copy, rather than
    that limit falling by more than a quarter."""
    up = filter(view.is_up, volume.servers)
    lost = {each for server in up for each in view.report(server).long_overdue}
    away = [each for each in volume.servers if view.node(each).state in ("down", NO_DISK)]
    may_return = any(view.node(each).may_serve and each not in lost for each in away)
    disks = [mib for each in volume.servers if (mib := view.report(each).disk_mib)]
    return may_return and 0 < view.report(spare).disk_mib < 0.75 * min(disks, default=0)


def wanted_spares(view: View, volume: Volume) -> list[str]:
    able = [each for each in applicants(view, volume) if fits(view, volume, each)]
    return [each for each in able if not is_downgrade(view, volume, each)][
        : vacancies(view, volume)
    ]


def actor(view: View, volume: Volume, is_server: bool) -> str | None:
    """The one server that changes the volume and reports on it. `is_server`: this node is one."""
    return next(
        (
            each
            for each in volume.servers
            if view.is_up(each)
            and (is_server if each == view.address else view.report(each).server)
        ),
        None,
    )


def is_usable(volume: Volume, up: list[str]) -> bool:
    return 2 * len(up) > len(volume.servers) or (
        len(volume.servers) == 2 and volume.servers[0] in up
    )


def has_quorum(view: View, volume: Volume) -> bool:
    """Each command raises the volume's version. A server that is cut off must run none, or its
    outdated list of bricks could become the newest. Revoked servers cannot form another side."""
    ours = [each for each in volume.servers if view.node(each).state in ("up", "revoked")]
    return is_usable(volume, ours)


def may_lose(volume: Volume, server: str) -> bool:
    """Whether the other servers hold every acknowledged write. A write needs two of three bricks,
    or the first of two. Writes from a time of three servers may be on the second alone."""
    if server in volume.filling:
        return True
    is_redundant = server != volume.servers[0] and not volume.unhealed
    return not volume.filling and (len(volume.servers) >= COPIES or is_redundant)


def emptied(view: View, volume: Volume) -> tuple[str, ...]:
    """Servers that are up, and have lost their brick."""
    return tuple(e for e in volume.servers if view.is_up(e) and e in view.report(e).overdue)


def may_give_up(view: View, volume: Volume, away: Sequence[str]) -> bool:
    """For servers that are not up. Beside an emptied brick, one may have a write's last copy."""
    is_spared = set(away) <= set(volume.filling) or (len(away) == 1 and may_lose(volume, away[0]))
    return is_spared and not emptied(view, volume)


def needs_consent(view: View, volume: Volume) -> str:
    """If revoked servers may hold the only copy of a file: the word for shared_accept_loss. It is
    for these servers alone, so it does no harm in the configuration later."""
    away = [each for each in volume.servers if not view.is_up(each)]
    if any(view.node(each).state != "revoked" for each in away):
        return ""
    is_safe = not away or may_give_up(view, volume, away)
    word = "loss-" + hashlib.sha256(" ".join([volume.id, *away]).encode()).hexdigest()[:8]
    return "" if is_safe or view.accept_loss == word else word


def reserve(view: View, volume: Volume) -> str:
    """While one brick is full, all refuse writes. Else the other two would accept them, and the
    healer, which ignores the reserve, would fill that server's disk."""
    is_full = any(view.is_up(each) and view.report(each).full for each in volume.servers)
    return "1PB" if is_full else view.reserve.removesuffix("%")


def all_mounts_follow(view: View, servers: tuple[str, ...]) -> bool:
    """A mount that still follows a former server would not learn of a new brick. Its writes would
    miss that brick, and GlusterFS would never notice."""
    up = [each for each in view.nodes if view.is_running(each)]
    return all(followed in servers for each in up for followed in view.report(each).follows)


def next_change(
    view: View, volume: Volume, is_healed: Callable[[], bool]
) -> tuple[str, tuple[str, ...]] | None:
    """For the actor: `unfence`, `remove`, `add` or `filled`, with the servers that it is about."""
    noticed = tuple(
        each
        for each in volume.fenced
        if view.node(each).state == "revoked"
        or (view.is_running(each) and view.node(each).report and not view.report(each).server)
    )
    if noticed:
        return "unfence", noticed
    away = tuple(each for each in volume.servers if not view.is_up(each))
    if away and all(view.node(each).state == "revoked" for each in away):
        return None if needs_consent(view, volume) else ("remove", away)
    spares = [
        each
        for each in wanted_spares(view, volume)
        if view.report(each).spare and each not in volume.fenced and need_of(view, volume)
    ]
    going = leaving(view, volume)
    if away:
        is_due = len(away) == 1 and away[0] in going and spares
        return ("remove", away) if is_due and may_give_up(view, volume, away) else None
    if empty := emptied(view, volume):
        return ("remove", empty) if len(empty) == 1 and may_lose(volume, empty[0]) else None
    # A new copy that cannot finish would keep all servers from accepting writes.
    full = tuple(each for each in volume.servers if view.report(each).full)
    if len(full) == 1 and volume.filling == full and not is_healed():
        return "remove", full
    if spares and len(volume.servers) < COPIES:
        informed = [each for each in spares if all_mounts_follow(view, (*volume.servers, each))]
        return ("add", (informed[0],)) if informed else None
    if volume.filling or volume.unhealed:
        return ("filled", volume.filling) if is_healed() else None
    has_successor = spares or (len(going) < len(volume.servers) and not applicants(view, volume))
    return ("remove", (going[-1],)) if going and has_successor and is_healed() else None
