"""This node's published values about the versions."""

import pwd
import time
from dataclasses import asdict, dataclass, field

from cluster_os.progress import size_text
from cluster_os.system import ACCOUNTS
from cluster_os.view import Values, View

from . import holders
from .keeper import MAX_FAILURES, Keeper
from .plan import HOUR_S


@dataclass
class Published:
    versions: Values
    notes: list[str] = field(default_factory=list)
    warnings: list[Values] = field(default_factory=list)
    last_good: Values = field(default_factory=dict)


def has_local_homes(top: str) -> bool:
    names = {each.name for each in ACCOUNTS.glob("*")}
    return any(e.pw_name in names and not e.pw_dir.startswith(f"{top}/") for e in pwd.getpwall())


def published(keeper: Keeper, view: View) -> Published:
    store, versions = keeper.store, list(keeper.store.versions)
    own = holders.Report(
        disk_gib=keeper.disk_gib,
        has_copy=int("beside" in keeper.place),
        is_failing=int(keeper.failures >= MAX_FAILURES and time.time() - keeper.failed_at < HOUR_S),
        since=store.since,
        oldest=int(versions[0].at) if versions else 0,
        newest=int(versions[-1].at) if versions else 0,
    )
    found = Published(asdict(own))
    warnings, lost = holders.out_of_reach(view)
    if keeper.failures > 1 and (keeper.is_holder or own.is_failing):
        what = f"NODE: cannot keep versions: {keeper.failure}"
        fix = "after fixing the cause: cluster-os backup now --versions"
        found.warnings.append({"what": what, "fix": fix})
    if not keeper.is_holder:
        return found
    found.warnings += warnings
    if not versions:
        found.notes = [
            f"the first version is {'being made' if keeper.is_running else 'due'}",
            *lost,
        ]
        return found
    others = [holders.report_of(node).oldest for node in holders.with_versions(view)]
    oldest = holders.minute_of(min(filter(None, [own.oldest, *others])))
    left_out = versions[-1].left_out + ", local homes" * has_local_homes(store.top)
    found.notes = [
        f"versions back to {oldest} ({size_text(store.held)}), without {left_out}",
        *lost,
    ]
    found.last_good = {"version": own.newest}
    return found
