"""What a node publishes about its environments.

Published values hold 8 KiB. What does not fit there, users' environments and data sets are in
a report: an artifact that the values name. Nodes in the same state make the same report, so a
cluster at rest has one, and fetches nothing.
"""

import gzip
import hashlib
import json
import time
import zlib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_os.system import Failure

from . import agent
from .common import PLATFORM, RUN, SHA256, mapping, text
from .image import is_background
from .own import Records

FORMAT = 1
MAX_ERROR = 400
MAX_VALUES_BYTES = 7500
MAX_REPORT_BYTES = 32 * 2**20
# Of the versions under way, so many are in the values also where the others are not.
MAX_UNDER_WAY = 8
# Between reports while images arrive, as each is an artifact that is kept for a day.
PAUSE_S = 3
# A peer's report is waited for this long.
PATIENCE_S = 90


@dataclass
class Entry:
    """One version on this node. `is_held`: the node has `image`, and has installed it or tried."""

    state: str
    source: str | None = None
    image: str | None = None
    is_held: bool = False
    error: str = ""
    final: bool = False
    is_of_stick: bool = False
    cpu_level: int = 1
    note: str = ""


def describe(versions: dict[str, Entry], defaults: dict[str, str]) -> dict[str, Any]:
    """In the form that all releases read from the published values."""
    named = [each.source for each in versions.values()] + [each.image for each in versions.values()]
    artifacts = list(dict.fromkeys(each for each in named if each and each[0] != "/"))
    places = {artifact: at for at, artifact in enumerate(artifacts)}
    entries: dict[str, dict[str, object]] = {}
    room = note_room = 4 * MAX_ERROR
    for key, entry in versions.items():
        entries[key] = {"state": entry.state}
        if entry.image and entry.is_held:
            entries[key]["image"] = places[entry.image]
        if entry.is_of_stick:
            entries[key]["stick"] = True
        if entry.cpu_level > 1:
            entries[key]["cpu_level"] = entry.cpu_level
        if entry.note and note_room > 0:
            entries[key]["note"] = entry.note[:MAX_ERROR]
            note_room -= min(len(entry.note), MAX_ERROR)
        if entry.state == "failed":
            error = " ".join(entry.error.encode("ascii", "ignore").decode().split())
            error = error[: max(60, min(room, MAX_ERROR))]
            entries[key] |= {"error": error, "final": entry.final}
            room -= len(error)
    return {"versions": entries, "defaults": defaults, "artifacts": artifacts}


def split(
    versions: dict[str, Entry], defaults: dict[str, str], records: Records
) -> tuple[dict[str, Any], dict[str, Any] | None]:
    """The values and the report. The operator's stay in the values while they all fit."""
    shared = {key: entry for key, entry in versions.items() if not is_background(key)}
    values = describe(shared, {n: each for n, each in defaults.items() if not is_background(n)})
    if len(json.dumps(values, separators=(",", ":"))) <= MAX_VALUES_BYTES:
        versions = {key: entry for key, entry in versions.items() if key not in shared}
        defaults = {n: each for n, each in defaults.items() if is_background(n)}
    else:
        keys = [k for state in ("building", "fetching") for k in shared if shared[k].state == state]
        values = describe({key: shared[key] for key in keys[:MAX_UNDER_WAY]}, {})
    values = {"format": FORMAT, "platform": PLATFORM, **values}
    if not versions and not records:
        return values, None
    described = describe(dict(sorted(versions.items())), defaults)
    return values, {"format": FORMAT, **described, "own": records}


def read_report(path: Path) -> dict[str, Any] | None:
    """None where it is not here yet. One that cannot be understood is empty."""
    try:
        with gzip.open(path) as file:
            report = mapping(json.loads(file.read(MAX_REPORT_BYTES)))
    except FileNotFoundError:
        return None
    except (OSError, EOFError, ValueError, RecursionError, zlib.error):
        return {}
    return report if report.get("format") == FORMAT else {}


class Reports:
    """Stores this node's report, and keeps the last one that it has of each peer."""

    def __init__(self) -> None:
        self.own: str | None = None
        self.is_own_late = False
        # Those that members name now.
        self.named: list[str] = []
        self._stored_at = -float(PAUSE_S)
        self._last: dict[str, tuple[str, dict[str, Any]]] = {}
        self._missing_since: dict[str, float] = {}

    def store(self, report: dict[str, Any] | None, artifacts: Path, may_wait: bool) -> None:
        self.is_own_late = False
        if report is None:
            self.own = None
            return
        packed = gzip.compress(json.dumps(report, sort_keys=True).encode(), 6, mtime=0)
        sha256 = hashlib.sha256(packed).hexdigest()
        if not (artifacts / f"{sha256}.chunks").exists():
            self.is_own_late = True
            if may_wait and time.monotonic() - self._stored_at < PAUSE_S:
                return
            try:
                (RUN / "report").write_bytes(packed)
                agent.add_artifact(RUN / "report")
            except (Failure, OSError) as error:
                print(f"the report cannot be stored: {error}", flush=True)
                return
            finally:
                self._stored_at = time.monotonic()
        self.own, self.is_own_late = sha256, False

    def read(self, members: dict[str, Any], artifacts: Path) -> dict[str, dict[str, Any]]:
        names = {node: text(mapping(each).get("report"), SHA256) for node, each in members.items()}
        named = {node: sha256 for node, sha256 in names.items() if sha256}
        self.named = sorted(set(named.values()))
        known = self.by_name()
        for sha256 in self.named:
            if sha256 not in known and (report := read_report(artifacts / sha256)) is not None:
                known[sha256] = report
        self._last = {node: last for node, last in self._last.items() if node in named}
        self._last |= {node: (each, known[each]) for node, each in named.items() if each in known}
        self._missing_since = {
            node: self._missing_since.get(node, time.monotonic())
            for node, sha256 in named.items()
            if sha256 not in known
        }
        return {node: report for node, (_, report) in self._last.items()}

    def by_name(self) -> dict[str, dict[str, Any]]:
        return dict(self._last.values())

    @property
    def missing(self) -> list[str]:
        return list(self._missing_since)

    @property
    def is_waiting(self) -> bool:
        return any(time.monotonic() - since < PATIENCE_S for since in self._missing_since.values())
