"""What the role reports about space and about the age of its copies."""

import json
import os
import time
from collections.abc import Sequence

from cluster_os.background import Background
from cluster_os.system import Failure, log, run
from cluster_os.view import Values

from . import decide, gfid_links, gluster
from .heal_progress import HealProgress
from .node import NodeState
from .partner import Partner
from .sizes import Sizes
from .space import RESERVE, HomeSizes, Space, listed, space_of, write_reserve
from .system import MOUNT, NAME, PROGRAM
from .view import View

# Files that are being written are always a moment behind, and a returning server takes a while.
BEHIND_S = 600
FILES_SHOWN, MAX_PATH = 3, 60
RIVALS_S = 1800


def differing(paths: Sequence[str]) -> Values:
    shown = ", ".join(name[-MAX_PATH:] for name in paths[:FILES_SHOWN]) or "some files"
    more = " and others" * (len(paths) > FILES_SHOWN)
    fix = "choose one: see docs/operate/storage.md#when-copies-differ"
    return {"what": f"the copies differ, and all are kept: {shown}{more}", "fix": fix}


def repair_rivals() -> list[str]:
    """In a process of its own, as the connections to the bricks last as long as that."""
    try:
        return list(json.loads(run(PROGRAM, "rivals", timeout=RIVALS_S)))
    except Failure as error:
        log(f"cannot compare the copies' names: {error}")
        return []


class Protection:
    def __init__(self) -> None:
        self.space = Space()
        self.sizes = Sizes()
        self.heal = HealProgress()
        self.partner = Partner()
        self._homes = HomeSizes()
        self._whole_at = time.time()
        self._stall = gfid_links.Stall()
        self._relinker = gfid_links.Relinker()
        self._rivals = Background[list[str]]()

    def values(self, view: View, state: NodeState, health: gluster.Health | None) -> Values:
        volume, self.space = state.volume, Space()
        if not (volume and state.local and state.is_server):
            self.heal.forget()
            RESERVE.unlink(missing_ok=True)
            return {}
        brick = state.local.bricks[view.address]
        self.space = space_of(os.statvfs(brick), view.reserve)
        write_reserve(brick, view.reserve)
        self.heal.update(view, volume, brick)
        warnings, last_good = [], {}
        if state.is_actor or self.space.is_low:
            is_any_full = any(view.report(each).full for each in volume.servers)
            space = Space(True, True) if is_any_full else self.space
            self._homes.update(brick, view.home_limit, space)
        if self.space.is_low:
            full = "full, and refuses writes" if self.space.is_full else "over 90 % full"
            largest = listed(self._homes.sizes) or "see cluster-os du"
            what = f"{MOUNT} is {full} (the disk of {view.names([view.address])})"
            warnings.append({"what": what, "fix": f"delete files; the largest homes: {largest}"})
        is_whole = len(volume.servers) == 1 or health == gluster.Health(volume.servers, 0, 0)
        if is_whole or not state.is_actor:
            self._whole_at = time.time()
        if state.is_actor and len(volume.servers) > 1:
            last_good["copy"] = 0 if is_whole else int(self._whole_at)
            warnings += self._copy_warnings(view, state, health)
        if state.is_actor:
            warnings += self.sizes.warnings(view, volume)
        pending = health.pending + health.split if health and not volume.filling else 0
        is_stalled = self._stall.update(pending, time.monotonic())
        is_any_stalled = is_stalled or any(view.report(each).stalled for each in volume.servers)
        self._relinker.update(brick, gluster.brick_pid(), is_any_stalled, time.monotonic())
        if not is_any_stalled:
            self._rivals.forget()
        elif all(map(view.is_up, volume.servers)):
            self._rivals.run_if_due(repair_rivals, gfid_links.STALL_S)
            warnings += [differing(self._rivals.result)] if self._rivals.result else []
        return {
            **({"stalled": True} if is_stalled else {}),
            **({"holds": list(holds)} if (holds := self.heal.holds.result) else {}),
            **({"unreadable": True} if self.partner.is_incomplete else {}),
            "sent_to": self.partner.sent_to,
            "full": self.space.is_full,
            "large_homes": self._homes.above(view.home_limit) if state.is_actor else {},
            "protection": {"warnings": warnings, "last_good": last_good},
        }

    def _copy_warnings(
        self, view: View, state: NodeState, health: gluster.Health | None
    ) -> list[Values]:
        assert state.volume
        servers = state.volume.servers
        away = [e for e in servers if not view.is_up(e) or (health and e not in health.connected)]
        heal = f"on a server, see: gluster volume heal {NAME} info"
        if word := decide.needs_consent(view, state.volume):
            what = f"files may be missing without the revoked {view.names(away)}"
            fix = f"keep its disk; to go on: cluster-os config set roles.{NAME}.vars.shared_accept_loss {word}"
        elif away:
            what = f"the copy on {view.names(away)} is not in use"
            fix = "switch that machine on, or remove it if it is dead"
        elif health and health.split:
            return [differing(health.split_files)]
        elif time.time() - self._whole_at > BEHIND_S:
            what, fix = "a copy has been behind for over 10 minutes", heal
        else:
            return []
        return [{"what": what, "fix": fix}]
