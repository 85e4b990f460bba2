"""Works until every home is where it belongs. It runs as a unit of its own, because a copy can take
hours and a user may stay logged in for days."""

import pwd
import random
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from cluster_os.system import Failure

from . import group_folders, homes, member_folders
from .homes import BUSY, DELAYS, HOMES, RECORDS
from .namesakes import swap_home
from .system import PROGRAM, read_object, read_settings, write_json
from .units import answers, mounted_source
from .view import View, view_of

# A new home mostly waits, for the servers and for the end of leases.
AT_ONCE = 8
# Homes for one write of the records.
BATCH = 64
FIRST_RETRY_S = 2
MAX_RETRY_S = 60
# For a copy, which is costly to try.
COPY_RETRY_S = 300

Record = dict[str, Any]


class Mover:
    def __init__(self, node: str) -> None:
        self.node = node
        self.delays: dict[str, str] = {}
        # By user: when to try again, and the last delay.
        self.retries: dict[str, tuple[float, float]] = {}

    def run(self) -> None:
        write_json(DELAYS, self.delays)
        while True:
            view, source = view_of(read_settings()), mounted_source()
            names = homes.due(view.users, source)
            has_groups = not group_folders.are_due(view, source)
            if source and homes.is_prepared(source) and has_groups and not names:
                return
            if not source or not answers():
                time.sleep(1)
                continue
            if not homes.is_prepared(source):
                homes.prepare(view, source)
            if not has_groups:
                group_folders.make(view, source)
            self.visit(view, source, names)
            if homes.due(view.users, source):
                time.sleep(FIRST_RETRY_S)

    def visit(self, view: View, source: str, names: list[str]) -> None:
        """New homes come first, several at a time. Copies go one by one, as each needs space."""
        # So that the nodes share the work, and seldom make the same home at once.
        random.shuffle(names)
        accounts, records, now = homes.managed_accounts(), read_object(RECORDS), time.monotonic()
        names = [e for e in names if e in accounts and self.retries.get(e, (0, 0))[0] <= now]
        copies = {
            name
            for name in names
            if name not in view.users
            or accounts[name].pw_dir != str(HOMES / name)
            or records.get(name, {}).get("staged_ns")
        }
        new = [name for name in names if name not in copies]
        batches = [new[at : at + BATCH] for at in range(0, len(new), BATCH)]
        attempt = partial(self.attempt, view, source, group_folders.wanted(view))
        with ThreadPoolExecutor(AT_ONCE) as pool:
            for batch in [*batches, *([name] for name in names if name in copies)]:
                # The list is minutes old after a copy.
                accounts = homes.managed_accounts()
                jobs = [(accounts[name], name in copies) for name in batch if name in accounts]
                results = pool.map(lambda job: (job[0].pw_name, attempt(*job)), jobs)
                self.record(dict(results), is_copy=batch[0] in copies)

    def attempt(
        self,
        view: View,
        source: str,
        groups: dict[str, list[int]],
        account: pwd.struct_passwd,
        is_copy: bool,
    ) -> Record | str:
        """The home's new record, or why it has to wait."""
        name, home = account.pw_name, HOMES / account.pw_name
        created_ns = homes.created_ns(name)
        try:
            if name not in view.users:
                homes.move_out(account)
                return {}
            swap_home(home, account.pw_uid, view.former_uids.get(name, []))
            homes.make_home(account, home)
            if is_copy:
                homes.move_in(account, self.node, partial(self.note, name))
            member_folders.make(view, groups, account, home, partial(homes.as_user, account))
            homes.MADE.touch()
        except (Failure, OSError) as error:
            return str(error).removeprefix(f"{PROGRAM.name}: ")
        memberships = view.memberships.get(name, {})
        return {"source": source, "created_ns": created_ns, "groups": memberships}

    def record(self, results: dict[str, Record | str], is_copy: bool) -> None:
        homes.remember_all({k: v for k, v in results.items() if isinstance(v, dict) and v})
        for name, result in results.items():
            if isinstance(result, dict):
                self.delays.pop(name, None)
                self.retries.pop(name, None)
                continue
            # A first failure is often another node that makes the same home.
            delay_s: float = FIRST_RETRY_S
            if name in self.retries or result == BUSY:
                self.note(name, result)
            if name in self.retries and result != BUSY:
                delay_s = COPY_RETRY_S if is_copy else min(2 * self.retries[name][1], MAX_RETRY_S)
            self.retries[name] = time.monotonic() + delay_s, delay_s
        write_json(DELAYS, self.delays)

    def note(self, name: str, reason: str) -> None:
        if self.delays.get(name) != reason:
            print(f"home of {name}: {reason}", flush=True)
            self.delays[name] = reason
            write_json(DELAYS, self.delays)
