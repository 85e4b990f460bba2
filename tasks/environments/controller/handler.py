"""Answers one `cluster-os env` or `data` of a user, whom the socket's peer credentials name.

The request is a line of JSON, and for `add` a second line with the recipe. The answer is lines of
JSON: any number with `progress`, then one with `done`, `view` or `error`.
"""

import fcntl
import hashlib
import json
import os
import pwd
import secrets
import socket
import subprocess
import tempfile
import time
from pathlib import Path
from typing import IO, Any

from cluster_os.progress import size_text
from cluster_os.system import Failure, Refusal
from cluster_os.wire import uid_of

from . import agent, own, sharing, stick, wanted
from .build_limits import has_expired
from .cluster import Cluster, Peer
from .common import ANY_PLATFORM, PLATFORM, RUN, STATE, VERSION
from .image import OF_DATA
from .own import Entry, Record, Records
from .own_builder import OwnBuild, build_variables
from .report import Reports

FORMAT = 1
MAX_REQUEST_BYTES = 64 * 1024
# The 64 MiB of local files that a recipe may carry, in base64, and their names.
MAX_RECIPE_BYTES = 128 * 2**20
SILENCE_S = 60
SPREAD_S = 900
LOOK_S = 1.5
SERVICE = "cluster-os-environments.service"


def command_for(name: str) -> str:
    return f"cluster-os {'data' if OF_DATA in name else 'env'}"


def own_name(user: str, asked: object) -> str:
    """USER/NAME, of NAME or USER/NAME."""
    name = str(asked) if "/" in str(asked) else f"{user}/{asked}"
    if not own.FULL_NAME.fullmatch(name):
        raise Refusal(
            f"{str(asked)[:100]!r} is not a valid name", "lowercase letters, digits, - and _"
        )
    if own.owner_of(name) != user:
        raise Refusal(f"{name} belongs to {own.owner_of(name)}", "you can change only your own")
    last = name.partition("/")[2]
    # Lmod would take it for a version of an operator's environment that is called as the user is.
    if last == "default" or VERSION.fullmatch(last):
        raise Refusal(f"the name {last} is reserved", "choose another")
    return name


def room_for(name: str, kept: list[Entry], records: Records, limit: own.Limit) -> int:
    """The bytes that a new version may have, beside `kept` and the user's other environments."""
    user = own.owner_of(name)
    others = [each for n, each in records.items() if n != name and own.owner_of(n) == user]
    if limit.count == 0:
        raise Refusal("you may not have environments of your own", "ask the operator")
    if len(others) >= limit.count:
        raise Refusal(
            f"you have reached your limit of {limit.count} environment{'s' * (limit.count > 1)}",
            "data sets count too; remove one with cluster-os env remove NAME or data remove NAME, or ask the operator for more",
        )
    if name not in records and len(records) >= own.MAX_OWN:
        raise Refusal(f"all users together may have {own.MAX_OWN} environments", "ask the operator")
    room = int(limit.gib * own.GIB) - own.size_of(others) - sum(each["bytes"] for each in kept)
    if room <= 0:
        raise too_large(name, 0, limit)
    return room


def too_large(name: str, room: int, limit: own.Limit) -> Refusal:
    return Refusal(
        f"{name} needs more than the {size_text(room)} that are left of your {limit.gib:g} GiB",
        "an earlier version counts too; remove an environment, or ask the operator for more",
    )


def has_applied(peer: Peer, name: str, record: Record) -> bool:
    """The node has the record or a later one, and has done what it can about it."""
    theirs = own.read_records({name: peer.own.get(name)}).get(name)
    if theirs is None or own.rank(theirs) < own.rank(record):
        return False
    if theirs != record or not record["versions"]:
        return True
    internal, version = own.internal_name(name), record["versions"][0]["version"]
    is_final = peer.state(f"{internal}/{version}") in ("failed", "absent", "over the limit")
    return is_final or peer.default(internal) == version


class Handler:
    def __init__(self, connection: socket.socket) -> None:
        self._uid = uid_of(connection)
        self._connection = connection
        self._input = connection.makefile("rb")
        self._members: dict[str, Any] = {}
        self._reports = Reports()
        connection.settimeout(SILENCE_S)

    def send(self, **answer: object) -> None:
        self._connection.sendall(json.dumps(answer).encode() + b"\n")

    def log(self, line: str) -> None:
        self.send(progress=line)

    def run(self) -> None:
        try:
            self._answer()
        except Refusal as refusal:
            self.send(
                error=str(refusal).replace(OF_DATA, ""), hint=refusal.hint.replace(OF_DATA, "")
            )
        except Failure as error:
            self.send(error=f"the build failed: {error}", hint="nothing was changed", is_build=True)
        except (ConnectionError, TimeoutError):
            return
        except OSError as error:
            self.send(error=f"this node cannot do it: {error.strerror}", hint="tell the operator")

    def _answer(self) -> None:
        try:
            request = json.loads(self._input.readline(MAX_REQUEST_BYTES))
            ask = request["ask"] if request["format"] == FORMAT else None
        except (ValueError, KeyError, TypeError, RecursionError):
            ask = None
        if ask not in ("view", "add", "rollback", "remove", "share", "unshare"):
            raise Refusal("the request is not understood", "use the cluster-os of this node")
        if ask == "view":
            return self._view()
        with tempfile.TemporaryFile(dir=STATE) as recipe:
            # It is read before any refusal, as the client is still writing.
            digest = self._read_recipe(recipe) if ask == "add" else ""
            asked = str(request.get("name"))
            if self._uid == 0 and ask in ("share", "unshare"):
                if "/" not in asked:
                    raise Refusal("the operator's are for everybody", "name a user's as USER/NAME")
                name = own_name(own.owner_of(asked), asked)
            else:
                name = own_name(self._user().pw_name, asked)
            with self._lock():
                if ask == "add":
                    record = self._add(self._user(), name, request, recipe, digest)
                else:
                    record = self._change(name, ask, request)
        self._await_nodes(name, record, request.get("timeout_s"))
        self.send(done=name, versions=[e["version"] for e in record["versions"]], record=record)

    def _user(self) -> pwd.struct_passwd:
        try:
            user = pwd.getpwuid(self._uid)
            if self._uid != 0 and user.pw_name in own.cluster_users():
                if has_expired(user.pw_name, Path("/etc/shadow").read_text(errors="replace")):
                    raise Refusal("your account has expired", "ask the operator")
                return user
        except KeyError:
            pass
        raise Refusal(
            "only users of the cluster have environments of their own",
            "as the operator, run it as root",
        )

    def _lock(self) -> IO[bytes]:
        lock = open(os.open(RUN / f"user-{self._uid}.lock", os.O_CREAT | os.O_RDWR, 0o600), "rb")
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal("you have a build running on this node", "wait until it ends") from None
        return lock

    def _read_recipe(self, file: IO[bytes]) -> str:
        digest = hashlib.sha256()
        while block := self._input.readline(2**20):
            if file.tell() + len(block) > MAX_RECIPE_BYTES:
                raise Refusal("the recipe has more than 128 MiB", "name fewer local files")
            digest.update(block)
            file.write(block)
            if block.endswith(b"\n"):
                file.seek(0)
                return digest.hexdigest()
        raise BrokenPipeError

    def _read_state(self) -> tuple[Cluster, list[Peer], Records]:
        """All nodes are among the peers, this one too."""
        members = self._members = agent.read_members(self._members)
        cluster = Cluster(wanted.read(), members, self._reports)
        with own.stored_records() as records:
            cluster.update(records)
        return cluster, cluster.members, own.existing(records, own.cluster_users())

    def _view(self) -> None:
        cluster, nodes, records = self._read_state()
        try:
            user = self._user().pw_name
        except Refusal:
            user = ""
        limit = cluster.limits.of(user)
        records, reports = sharing.visible(user, records, self._reports.by_name())
        view = {
            "user": user,
            "limit": {"count": limit.count, "gib": limit.gib},
            "environments": cluster.configured,
            "own": records,
            "nodes": [{"name": node.name, "values": node.values} for node in nodes],
            "reports": reports,
            "variables": build_variables(cluster.variables, {}) if user else {},
        }
        self.send(view=view)

    def _add(
        self,
        user: pwd.struct_passwd,
        name: str,
        request: dict[str, Any],
        recipe: IO[bytes],
        digest: str,
    ) -> Record:
        cluster, _, records = self._read_state()
        before = records[name]["versions"] if name in records else []
        entry: Entry = {"version": secrets.token_hex(5), "recipe": digest, "images": {}, "bytes": 0}
        kept = before[:1]
        is_rebuilt = OF_DATA in name or request.get("rebuild") is True
        if before and before[0]["recipe"] == digest and not is_rebuilt:
            if PLATFORM in before[0]["images"]:
                self.log("the file is unchanged; to solve it again, give --rebuild")
                return records[name]
            entry, kept = before[0], before[1:]
        limit = cluster.limits.of(user.pw_name)
        room = room_for(name, kept, records, limit)
        key = f"{own.internal_name(name)}/{entry['version']}"
        variables = build_variables(cluster.variables, request.get("variables"))
        build = OwnBuild(self._user, cluster.build_limits, self._connection.fileno(), self.log)
        built = build.run(key, recipe, variables, room)
        if built is None:
            raise too_large(name, room, limit)
        images = entry["images"] | {ANY_PLATFORM if OF_DATA in name else PLATFORM: built[0]}
        if before and before[0]["images"] == images:
            self.log("the folder is unchanged")
            return records[name]
        entry = {**entry, "images": images, "bytes": max(entry["bytes"], built[1])}
        # This fails if the user has interrupted the command.
        self.log("")
        # A build takes long: the user, the limit and the records may have changed.
        self._user()
        cluster, _, _ = self._read_state()
        limit = cluster.limits.of(user.pw_name)
        with own.stored_records() as stored:
            records = own.existing(stored, own.cluster_users())
            now = records[name]["versions"] if name in records else []
            kept = [each for each in now if each["version"] != entry["version"]][:1]
            if entry["bytes"] > (room := room_for(name, kept, records, limit)):
                raise too_large(name, room, limit)
            stored[name] = own.changed_record(stored.get(name), [entry, *kept])
            stored[name].update({"uid": user.pw_uid, "was_public": False})
            # An earlier one of this name may have been shared.
            stored[name] = stored[name] if now else sharing.private(stored[name])
        print(f"{user.pw_name} added {name}/{entry['version']}", flush=True)
        return stored[name]

    def _change(self, name: str, ask: str, request: dict[str, Any]) -> Record:
        cluster, _, _ = self._read_state()
        last = name.partition("/")[2]
        with own.stored_records() as stored:
            versions = stored[name]["versions"] if name in stored else []
            of_stick = {key.partition("/")[0] for key in stick.of_site()}
            if not versions and (last in cluster.configured or last in of_stick):
                raise Refusal(f"{last} belongs to the operator", "you can change only your own")
            if not versions:
                noun = "data set" if OF_DATA in name else "environment"
                raise Refusal(f"there is no {noun} {name}", f"see: {command_for(name)} list")
            if ask == "rollback" and len(versions) < 2:
                hint = f"to remove it: {command_for(name)} remove {last}"
                raise Refusal(f"{name} has no earlier version", hint)
            record = stored[name]
            if ask == "share":
                record = sharing.shared(record, request.get("group"), request.get("public") is True)
            elif ask == "unshare":
                record = sharing.private(record)
            else:
                versions = versions[::-1] * (ask == "rollback")
            stored[name] = own.changed_record(record, versions)
        print(f"uid {self._uid} asked to {ask} {name}", flush=True)
        return stored[name]

    def _await_nodes(self, name: str, record: Record, timeout_s: object) -> None:
        """So that the next command may be a job, and the record outlives this node."""
        limit_s = timeout_s if isinstance(timeout_s, int | float) else SPREAD_S
        deadline, said = time.monotonic() + min(limit_s, 4 * 3600), ""
        subprocess.run(["systemctl", "reload", SERVICE], check=False, capture_output=True)
        while True:
            time.sleep(LOOK_S)
            cluster, nodes, _ = self._read_state()
            late = [node.name for node in nodes if not has_applied(node, name, record)]
            if not late and any(node.name == cluster.node for node in nodes):
                break
            line = (
                f"waiting for {', '.join(late[:5]) or cluster.node}{' and more' * (len(late) > 5)}"
            )
            if time.monotonic() > deadline:
                hint = f"the change is stored, and goes on spreading: {command_for(name)} list"
                raise Refusal(f"timed out {line}", hint)
            # An empty line shows whether the client is still there.
            self.log("" if line == said else line)
            said = line
        for node in nodes if record["versions"] else []:
            key = f"{own.internal_name(name)}/{record['versions'][0]['version']}"
            if node.state(key) in ("failed", "over the limit"):
                why = node.version(key).get("error", "it is over your limit")
                raise Refusal(f"{node.name} has not installed {name}: {why}", "tell the operator")


def answer() -> None:
    os.umask(0o022)
    with socket.socket(fileno=0) as connection:
        try:
            Handler(connection).run()
        except (ConnectionError, TimeoutError):
            return
