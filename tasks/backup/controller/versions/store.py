"""This node's versions: a restic repository, and the record of what each snapshot is."""

import grp
import json
import os
import pwd
import secrets
import shutil
import time
from contextlib import suppress
from dataclasses import asdict, replace
from datetime import datetime
from pathlib import Path

from cluster_os.system import Failure, link, read_json, write_file
from cluster_os.view import Values

from ..restic import TAG, Backup, Repository
from ..save import is_users_file
from ..settings import STATE, Say
from ..skipped import Skipped
from ..store import copy
from . import files
from .plan import Disk, Scope, Version

# A link to the folder, which is beside this node's copy of the files if it has one.
LINK = STATE / "versions"
NAME = "versions-v1"
# The reserve of a disk without such a copy, in percent.
RESERVE_SHARE = 12


class Store:
    def __init__(self) -> None:
        options = [f"--repo={LINK}/restic", f"--password-file={LINK}/password", "--no-cache"]
        # A pass yields to users. A user's restore does not, nor does making room for their files.
        self.repository = Repository(options, {}, [])
        self._yielding = Repository(options, {"RESTIC_PROGRESS_FPS": "1"}, files.YIELDING)
        self.load()

    def load(self) -> None:
        record = read_json(LINK / "record.json") or {}
        # When it was created; 0 while there is none.
        self.since: int = record.get("since", 0)
        self.versions = [
            Version(**each | {"scope": Scope(**each["scope"])})
            for each in record.get("versions", [])
        ]
        self.top: str = record.get("top", "")
        # By "UID GID": since which pass that user has been in that group.
        self.members: dict[str, float] = record.get("members", {})
        # By "UID FOLDER": the first and the last pass in which that user had that home.
        self.homes: dict[str, list[float]] = record.get("homes", {})
        self.measure()

    @staticmethod
    def stored_since() -> int:
        """It changes when the folder's disk is lost, or is mounted late."""
        return int((read_json(LINK / "record.json") or {}).get("since", 0))

    def save(self) -> None:
        record = {key: getattr(self, key) for key in ("since", "top", "members", "homes")}
        record["versions"] = [asdict(each) for each in self.versions]
        write_file(LINK / "record.json", json.dumps(record))

    def measure(self) -> int:
        self.held = 0
        for folder, _, names in os.walk(LINK / "restic"):
            for name in names:
                with suppress(FileNotFoundError):
                    self.held += os.stat(f"{folder}/{name}").st_blocks * 512
        return self.held

    def disk(self, place: Values) -> Disk:
        """`place`: the folder of the `backup` hook."""
        about = os.statvfs(LINK if self.since else place.get("beside", STATE))
        total = about.f_blocks * about.f_frsize
        reserve = place.get("reserve", total * RESERVE_SHARE // 100)
        return Disk(total, about.f_bfree * about.f_frsize, reserve)

    def create(self, place: Values) -> None:
        """The password guards nothing: the same disk has it, and only root opens the folder."""
        self.remove()
        folder = Path(place.get("beside", STATE), NAME)
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(mode=0o700)
        link(LINK, folder)
        write_file(folder / "password", secrets.token_hex(32))
        self.repository.read("init")
        self.since, self.top = int(time.time()), place["path"]
        self.save()

    def remove(self) -> None:
        (LINK / "record.json").unlink(missing_ok=True)
        shutil.rmtree(LINK.resolve(), ignore_errors=True)
        LINK.unlink(missing_ok=True)
        self.load()

    def repair(self) -> None:
        """After a crash or a rewrite, the repository and the record may differ."""
        if any(LINK.glob("restic/locks/*")):
            self.repository.read("unlock", "--remove-all")
        for draft in LINK.glob("restic/**/*-tmp-*"):
            draft.unlink()
        present = {each.name[:8] for each in LINK.glob("restic/snapshots/*")}
        if present == {each.id for each in self.versions}:
            return
        found = {each.first_id[:8]: each.id[:8] for each in self.repository.backups()}
        found |= {each: each for each in present}
        self.versions = [replace(e, id=found[e.id]) for e in self.versions if e.id in found]
        self.save()
        if strays := present - {each.id for each in self.versions}:
            self.repository.read("forget", *strays)

    def note_users(self, source: str, at: float) -> None:
        uids = {each.pw_name: each.pw_uid for each in pwd.getpwall()}
        keys = [f"{uids[n]} {g.gr_gid}" for g in grp.getgrall() for n in g.gr_mem if n in uids]
        self.members = {key: self.members.get(key, at) for key in keys}
        for home in Path(source).glob("home/*"):
            with suppress(FileNotFoundError):
                self.homes.setdefault(f"{home.lstat().st_uid} {home.name}", [at, at])[1] = at
        self.save()

    def add(self, place: Values, new: Version, say: Say) -> None:
        """restic reads a file again if its inode or times differ from those in the parent, and each
        copy of the files has its own."""
        top, source = place["path"], place.get("source") or place["path"]
        skipped = Skipped(lambda path, reason: is_users_file([top], path, reason))
        new = replace(new, source=f"{source} {os.stat(source).st_ino}")
        words = [f"--tag={TAG}", *files.options_for(new.scope, top, place.get("exclude", [])), top]
        if self.versions:
            # A pass makes its lean version first, so the last of the latest pass has the most.
            earlier = [each for each in self.versions if each.at < new.at] or self.versions
            same = [each for each in earlier if each.source == new.source]
            words += [f"--parent={(same or earlier)[-1].id}", *["--ignore-inode"] * (not same)]
        summary = copy(self._yielding, words, {top: source}, skipped.add_unless_vanished, say)
        if skipped.fault:
            raise Failure(f"cannot read {skipped.fault}")
        self.versions += [replace(new, id=summary["snapshot_id"][:8], unreadable=skipped.count)]
        self.save()

    def forget(self, versions: list[Version]) -> None:
        if versions:
            self.versions = [each for each in self.versions if each not in versions]
            self.repository.read("forget", *(each.id for each in versions))
            self.save()

    def prune(self, *options: str) -> None:
        self.repository.read("prune", *options)
        self.measure()

    def backup_of(self, version: Version) -> Backup:
        return Backup(version.id, datetime.fromtimestamp(version.at).astimezone(), True, [self.top])

    def groups_then(self, version: Version, account: pwd.struct_passwd) -> list[int]:
        """Those that the user has been in ever since."""
        return [
            gid
            for gid in os.getgrouplist(account.pw_name, account.pw_gid)
            if gid == account.pw_gid
            or self.members.get(f"{account.pw_uid} {gid}", float("inf")) <= version.at
        ]
