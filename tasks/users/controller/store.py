"""Users' own credentials. Every node has all of them, and the later change wins: decision 0022."""

import json
import re
import time
from collections.abc import Collection
from pathlib import Path
from typing import NamedTuple

from cluster_os.system import Failure, read_json, write_file
from cluster_os.view import Values

VERSION = 1
HASH = re.compile(r"\$[A-Za-z0-9$./=,]{20,400}")
# In place of a hash, before the JSON of a seat, a team or a removal: decision 0052.
CLASS_RECORD = "$class$1$"
SSH_KEY = re.compile(r"(sk-)?(ssh|ecdsa)-[a-z0-9@.-]{1,60} [A-Za-z0-9+/=]{1,4096}")
# So long, applying an earlier configuration again brings its users' passwords back.
KEEP_UNUSED_S = 30 * 86400


class Record(NamedTuple):
    time_ms: int
    hash: str
    ssh_key: str


class Store:
    def __init__(self, path: Path) -> None:
        self._path = path
        saved = read_json(path) or {"version": VERSION, "records": {}, "unused": {}}
        if saved["version"] != VERSION:
            raise Failure(f"{path} has version {saved['version']}, not {VERSION}")
        # By the key of the account.
        self.records = {key: Record(*each) for key, each in saved["records"].items()}
        self._unused: dict[str, int] = saved["unused"]

    def set(self, key: str, hashed: str, ssh_key: str | None = None) -> None:
        """It wins over all that this node knows, whatever the clocks say."""
        before = self.records.get(key, Record(0, "", ""))
        time_ms = max(int(1000 * time.time()), before.time_ms + 1)
        own = Record(time_ms, hashed, before.ssh_key if ssh_key is None else ssh_key)
        self._save(self.records | {key: own})

    def merge(self, others: Values) -> None:
        records = dict(self.records)
        for key, each in others.items():
            match each:
                case [int(time_ms), str(hashed), str(ssh_key)]:
                    is_known = HASH.fullmatch(hashed) or hashed.startswith(CLASS_RECORD)
                    if is_known and (not ssh_key or SSH_KEY.fullmatch(ssh_key)):
                        record = Record(time_ms, hashed, ssh_key)
                        records[key] = max(record, records.get(key, record))
        self._save(records)

    def prune(self, used: Collection[str]) -> None:
        now = int(time.time())
        self._unused = {key: self._unused.get(key, now) for key in self.records if key not in used}
        self._save(
            {
                k: v
                for k, v in self.records.items()
                if now - self._unused.get(k, now) < KEEP_UNUSED_S
            }
        )

    def _save(self, records: dict[str, Record]) -> None:
        write_file(
            self._path, json.dumps({"version": VERSION, "records": records, "unused": self._unused})
        )
        self.records = records
