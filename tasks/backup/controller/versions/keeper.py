"""Makes a version each hour, and keeps the versions within their space. It has its own thread, so
that a long backup holds up neither."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from cluster_os.live import is_live
from cluster_os.progress import size_text
from cluster_os.system import Failure, log
from cluster_os.view import Values, View

from .. import parts
from ..jobs import HOLD, RETRY_S
from ..restic import TargetFull
from ..settings import Say, share_of
from . import files, holders, plan, purge
from .plan import HOUR_S, Version
from .store import Store

# How often a node looks at its disk: with versions, and without.
WATCH_S, IDLE_S = 2, 15
SURVEY_S = 600
# After so many failures in a row, another node takes over for an hour.
MAX_FAILURES = 3


class OutOfSpace(Exception):
    pass


class Interrupted(Failure):
    pass


class Keeper:
    def __init__(self, current: Callable[[], View], on_change: Callable[[], None]) -> None:
        self._current, self._on_change = current, on_change
        self.store = Store()
        self._lock = threading.RLock()
        # Held while restic removes data, which a reader would miss.
        self.pruning = threading.Lock()
        # The folder of the `backup` hook; empty while this node cannot read it.
        self.place: Values = {}
        self.disk_gib = 0
        # The share, and the roles with a hook, at the last survey.
        self._surveyed: object = None
        self.failure, self.failures, self.failed_at = "", 0, 0.0
        self.is_running = False
        # On the monotonic clock. A node that has just become the holder waits, as after a boot the
        # last holder may come up a little later.
        self._survey_at = self._tidy_at = self._retry_at = 0.0
        self._holder_since = time.monotonic()

    def start(self) -> None:
        def loop() -> None:
            while True:
                self.step()
                time.sleep(WATCH_S if self.store.since else IDLE_S)

        threading.Thread(target=loop, daemon=True).start()

    @property
    def is_holder(self) -> bool:
        view = self._current()
        return (node := holders.holder(view)) is not None and node.id == view.me.id

    @property
    def is_held(self) -> bool:
        view = self._current()
        return view.paused or view.me.id in view.maintenance or HOLD.exists()

    def budget(self) -> int:
        """A live cluster's disk is its memory."""
        share = share_of(self._current().vars)
        share = min(share, plan.MIN_SHARE) if is_live() else share
        return self.store.disk(self.place).budget(self.store.held, share)

    def step(self) -> None:
        now = time.monotonic()
        if not self.is_holder:
            self._holder_since = now
        try:
            with self._lock:
                if now >= self._survey_at or self._surveyed != self._survey_inputs():
                    self.survey()
                if self.store.since and self.store.held > self.budget():
                    self.shrink(0)
                if self.is_held or now < self._retry_at:
                    return
                if now - self._holder_since >= RETRY_S and self.is_due():
                    self.make(self.stop_unless_holder)
                elif self.store.since and self.place and now >= self._tidy_at:
                    self.tidy()
        except Interrupted:
            pass
        # Whatever it is, `status` has to show it.
        except Exception as error:
            self.failure, self.failures, self.failed_at = str(error), self.failures + 1, time.time()
            self._retry_at = time.monotonic() + min(RETRY_S * self.failures, HOUR_S)
            log(f"the versions have failed: {error}")
            self._on_change()

    def stop_unless_holder(self, _progress: str) -> None:
        if not self.is_holder:
            raise Interrupted("another node makes the versions")

    def _survey_inputs(self) -> tuple[int, list[str]]:
        view = self._current()
        return share_of(view.vars), parts.roles_of(view)

    def survey(self) -> None:
        """Without a role that provides a folder, there is nothing to keep."""
        view, self._survey_at = self._current(), time.monotonic() + IDLE_S
        if self.store.since != Store.stored_since():
            self.store.load()
        self._surveyed = share, _ = self._survey_inputs()
        if self.store.since and not share:
            self.store.remove()
        try:
            found = parts.folders_of(view) if share else []
        except Failure:
            return
        self.place = next(iter(found), {})
        self.disk_gib = (self.store.disk(self.place).total >> 30) + 1 if found else 0
        self._survey_at += SURVEY_S
        self._on_change()

    def is_due(self) -> bool:
        """Versions on a node that is down do not count, as nobody can restore from them."""
        others = [holders.report_of(n).newest for n in holders.with_versions(self._current())]
        times = [*others, *(each.at for each in self.store.versions)]
        return not any(0 <= time.time() - at < HOUR_S for at in times)

    def make(self, say: Say) -> str:
        with self._lock:
            self.is_running = True
            self._on_change()
            try:
                version = self._make(say)
            finally:
                self.is_running = False
                self._on_change()
            self.failure, self.failures = "", 0
            return f"made the version {version.id}; left out: {version.left_out}"

    def _make(self, say: Say) -> Version:
        store, at, told_at = self.store, time.time(), time.monotonic()

        def watch(line: str) -> None:
            nonlocal told_at
            if self.is_held:
                raise Interrupted("the role is paused, or this node is in maintenance")
            if time.monotonic() - told_at > WATCH_S:
                told_at = time.monotonic()
                say(line)
                if store.measure() > self.budget():
                    raise OutOfSpace

        if not (found := parts.folders_of(self._current(), "source")):
            raise Failure("no role provides a folder")
        self.place = place = found[0]
        if not store.since:
            store.create(place)
            self._on_change()
        store.repair()
        source, need = place.get("source") or place["path"], 0
        while True:
            before = store.measure()
            try:
                store.note_users(source, at)
                sizes = files.scan(source, place.get("exclude", []), watch)
                for each in self.wanted(sizes, at):
                    store.add(place, each, watch)
                break
            except TargetFull:
                # Something else has filled the disk, so the versions within their budget stay.
                self.shrink(0)
                raise Failure("the disk is full") from None
            except OutOfSpace:
                was_last_try = need > self.budget()
                need = 2 * max(need, store.measure() - before, self.budget() // 20, 1)
                self.shrink(need)
                if was_last_try or not store.since:
                    raise Failure("the disk has no room for a version") from None
        store.note_users(source, at)
        made = store.versions[-1]
        self.tidy()
        return made

    def wanted(self, sizes: plan.Sizes, at: float) -> list[Version]:
        """The lean one first, so a new node soon has the small files."""
        budget = self.budget()
        lean = plan.scope_for(sizes, min(budget, self.store.disk(self.place).minimum))
        scope = plan.scope_for(sizes, budget)
        scopes = [lean] if scope == lean else [lean, scope]
        return [Version("", at, each, each == lean) for each in scopes]

    @contextmanager
    def _removing(self) -> Iterator[None]:
        try:
            with self.pruning:
                yield
        finally:
            self._on_change()

    def tidy(self) -> None:
        """Pruning reads the whole repository, so it waits until a daily version has expired."""
        store, self._tidy_at = self.store, time.monotonic() + HOUR_S
        store.repair()
        old = plan.expired(store.versions, time.time(), self.is_holder)
        store.forget(old)
        if not store.versions and not self.is_holder:
            store.remove()
        elif not self.purge() and any(time.time() - e.at > 3 * plan.HOURLY_S // 2 for e in old):
            with self._removing():
                store.prune()
        # The next pass then has room without a second try.
        if store.since and store.measure() > 0.9 * (budget := self.budget()):
            self.shrink(budget // 5)
        self._on_change()

    def purge(self) -> int:
        """The hook fails if the folder is not mounted, where every home would seem deleted."""
        with self._lock:
            homes = purge.candidates(self.store)
            if not homes or not parts.folders_of(self._current()):
                return 0
            if homes := [each for each in homes if purge.is_purged(self.store, *each)]:
                self.store.repair()
                with self._removing():
                    purge.purge(self.store, homes)
                log(f"purged {len(homes)} homes from the versions")
            return len(homes)

    def shrink(self, spare: int) -> None:
        """Until `spare` bytes of the budget are free. If restic cannot do that, all versions go."""
        store, count = self.store, len(self.store.versions)
        with self._removing():
            try:
                store.repair()
                store.prune()
                while store.versions and store.held + spare > (budget := self.budget()):
                    store.forget(plan.next_to_drop(store.versions, store.held > 2 * budget))
                    store.prune()
            except (Failure, OSError) as error:
                log(f"cannot shrink the versions: {error}")
                store.load()
            if store.held > self.budget():
                store.remove()
        log(
            f"dropped {count - len(store.versions)} versions for space; {size_text(store.held)} stay"
        )
