"""The slow part of a reset, in a thread of its own: it may wait for /shared or for SLURM."""

import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from cluster_os.controller import wake
from cluster_os.system import Failure, log, succeeds
from cluster_os.view import Values, View

from . import machine, resets, ways_in
from .accounts import Account
from .resets import Ledger
from .store import Store

# Each node leaves the common work to those before it for this long, but at most for MAX_TURN_S.
TURN_S, MAX_TURN_S = 4, 20
RETRY_S = 5


@dataclass
class ResetWork:
    ledger: Ledger
    store: Store
    # Guards both.
    lock: threading.RLock
    accounts: Callable[[], list[Account]]
    view: Callable[[], View]
    # By login name.
    failures: dict[str, str] = field(default_factory=dict)
    _thread: threading.Thread | None = None

    def start(self) -> None:
        with self.lock:
            if self._thread is None and self._due():
                self._thread = threading.Thread(target=self._run, daemon=True)
                self._thread.start()

    def _due(self) -> list[tuple[Account, Values]]:
        return [(each, due) for each in self.accounts() if (due := self.ledger.due(each))]

    def _run(self) -> None:
        began = time.monotonic()
        while True:
            with self.lock:
                if not (pending := self._due()):
                    self._thread, self.failures = None, {}
                    return wake()
            failures = {}
            for account, due in pending:
                try:
                    self.step(account, due, time.monotonic() - began >= self._turn_s())
                except (Failure, OSError, KeyError) as error:
                    failures[account.name] = str(error)
            if failures != self.failures:
                self.failures = failures
                wake()
            time.sleep(RETRY_S if failures else 0.5)

    def _turn_s(self) -> int:
        view = self.view()
        others = [e for e in view.nodes.values() if e.is_up and "credentials" in e.values]
        return min(MAX_TURN_S, TURN_S * sum(each.name < view.me.name for each in others))

    def step(self, account: Account, due: Values, is_turn: bool) -> None:
        reset = resets.reset_in(self.store, account)
        if reset is None:
            return self._finish(account, due)
        if not due.get("has_keys"):
            is_shared = ways_in.has_shared_home(account)
            if is_shared and reset.stage == "open" and not is_turn:
                return None
            if not is_shared or reset.stage == "open":
                ways_in.set_keys_aside(account, due["hub_key"])
                self._advance(account, reset.id, "keys")
            succeeds("loginctl", "disable-linger", str(account.uid))
            # Again, as the keys have worked until now.
            machine.end_logins(account.uid)
            with self.lock:
                due["has_keys"] = True
                self.ledger.save()
        if reset.stage != "done" and ways_in.has_slurm():
            if not is_turn:
                return None
            ways_in.stop_new_jobs(account, due["at"])
        # Without SLURM here, a node that has it does the rest.
        if ways_in.has_slurm() or "slurm" not in self.view().hooks:
            self._advance(account, reset.id, "done")
        return self._finish(account, due)

    def _advance(self, account: Account, reset_id: str, stage: str) -> None:
        with self.lock:
            resets.advance(self.store, account, reset_id, stage)
        wake()

    def _finish(self, account: Account, due: Values) -> None:
        with self.lock:
            if self.ledger.due(account) is due:
                self.ledger.entries[str(account.uid)]["due"] = None
                self.ledger.save()
                log(f"ended the ways into the account {account.name}")

    def is_finished(self, account: Account, wait_s: float) -> bool:
        deadline = time.monotonic() + wait_s
        while self.ledger.due(account) and time.monotonic() < deadline:
            time.sleep(0.2)
        return not self.ledger.due(account)

    def warnings(self) -> list[Values]:
        fix = "it is tried again; see: cluster-os doctor"
        return [
            {"what": f"the reset of {name} is not complete: {why}", "fix": fix}
            for name, why in list(self.failures.items())[:3]
        ]
