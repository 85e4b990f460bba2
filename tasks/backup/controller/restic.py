"""Runs restic on a target, and turns its errors into their causes."""

import json
import os
import re
import socket
import subprocess
import tempfile
import threading
from collections import deque
from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import IO
from urllib.parse import urlsplit

from cluster_os import site_proxy
from cluster_os.system import Failure, run, write_file
from cluster_os.times import parse_time
from cluster_os.view import Values

from .settings import RUN, STATE, Target

# Every backup has the first tag, and gets the second once it is known to lack no service or home.
TAG, COMPLETE = "cluster-os-v1", "complete"
# A stage of a backup that has not ended: store.py.
CHECKPOINT = "cluster-os-checkpoint-v1"
OPEN_S = 90
UNREAD_FILES = 3

# Takes the path of a file that restic has left out, and the reason.
Skip = Callable[[str, str], None]


class NoRepository(Failure):
    pass


class TargetFull(Failure):
    pass


class TarRefused(Failure):
    pass


# restic retries for 15 minutes, and before 0.17 it has one exit code for everything.
RETRY = re.compile(r"\w+\(<.* returned error")
FULL = r"(?i)Save\(<.*(no space left|quota|SSH_FX_FAILURE|minimum free|storage full)"
CAUSES: list[tuple[str, type[Failure], str]] = [
    # First, as its line has a file's name.
    ("archive/tar: cannot encode header", TarRefused, "restic cannot put a file into an archive"),
    (FULL, TargetFull, "the target is full"),
    ("wrong password", Failure, "wrong password for the backups on the target"),
    ("Host key verification failed", Failure, "the SFTP server's host key has changed"),
    (r"Permission denied \(", Failure, "the SFTP server refuses the key"),
    ("Access Denied|Access Key Id|request signature", Failure, "the S3 server refuses the key"),
    (
        "(repository|bucket) does not exist|config file: .*(no such file|does not exist)",
        NoRepository,
        "the target holds no backups; if it is a disk, check that the right one is mounted",
    ),
]


@dataclass(frozen=True)
class Backup:
    id: str
    time: datetime
    complete: bool
    paths: list[str]
    # A new tag changes the id.
    first_id: str = ""
    is_checkpoint: bool = False

    def __str__(self) -> str:
        return f"{self.id[:8]} of {self.time:%Y-%m-%d %H:%M}"


def choose(backups: list[Backup], at: str, noun: str = "backup") -> Backup:
    """The newest, that with this id, or the last one up to the end of a day or of a minute."""
    if re.fullmatch("|[0-9a-f]{8,64}", at):
        found = [each for each in backups if each.id.startswith(at)]
    else:
        text = at.replace("yesterday", str(date.today() - timedelta(days=1)))
        text = re.sub(r"^today|^(?=\d\d?:)", f"{date.today()} ", text)
        try:
            until = parse_time(text).replace(second=59, microsecond=999_999)
        except Failure:
            raise Failure(
                f"--at takes a {noun}'s id, a day such as 2026-12-24 or yesterday, "
                "or a time such as 14:00 or '2026-12-24 14:00'"
            ) from None
        found = [each for each in backups if each.time.astimezone() <= until]
    if not found:
        listing = "cluster-os backup list" + " --versions" * (noun == "version")
        raise Failure(f"there is no {noun} {f'of {at}' if at else 'yet'}; see: {listing}")
    return found[-1]


def time_of(text: str) -> datetime:
    with suppress(ValueError, OverflowError):
        return datetime.fromisoformat(
            re.sub(r"\.\d+", "", text).replace("Z", "+00:00")
        ).astimezone()
    # A user can give a file any time.
    return datetime.fromtimestamp(0).astimezone()


def confined(mounts: dict[str, str]) -> list[str]:
    """The start of a command that sees each folder's source at its path, and follows no link there.
    Else a user could swap a folder for a link, and have root read or write elsewhere."""
    script = (
        'while test "$1" != --; do mount --bind -o nosymfollow "$2" "$1" || exit; shift 2; done'
    )
    words = [word for pair in mounts.items() for word in pair]
    # Without that capability it does not see GlusterFS' own attributes.
    drop = ["setpriv", "--bounding-set=-sys_admin"]
    return [
        "unshare",
        "--mount",
        "sh",
        "-c",
        f'{script}; shift; exec "$@"',
        "sh",
        *words,
        "--",
        *drop,
    ]


class Repository:
    def __init__(
        self, options: list[str], environment: dict[str, str], prefix: Sequence[str] = ("nice",)
    ) -> None:
        self._command = [*prefix, "restic", *options]
        self._environment = {
            "PATH": os.environ["PATH"],
            "RESTIC_PROGRESS_FPS": "0.2",
            **site_proxy.variables(),
            **environment,
        }

    @contextmanager
    def stream(
        self, *words: str, prefix: Sequence[str] = (), skip: Skip | None = None
    ) -> Iterator[IO[bytes]]:
        """With `skip`, errors of single files go there, and are no failure."""
        errors: deque[str] = deque(maxlen=200)
        has_skipped, pipe = threading.Event(), subprocess.PIPE
        with subprocess.Popen(
            [*prefix, *self._command, *words],
            env=self._environment,
            stdin=subprocess.DEVNULL,
            stdout=pipe,
            stderr=pipe,
        ) as child:
            assert child.stdout
            watcher = threading.Thread(target=watch, args=(child, errors, skip, has_skipped))
            watcher.start()
            try:
                yield child.stdout
                child.stdout.read()
            except BaseException:
                child.kill()
                raise
            finally:
                watcher.join()
        has_reached_end = child.returncode == UNREAD_FILES or any(
            re.match(r"Fatal: There were \d+ errors", line) for line in errors
        )
        if child.returncode != 0 and not (skip and has_reached_end):
            raise cause_of(errors)
        if child.returncode != 0 and skip and not has_skipped.is_set():
            skip("some files", str(cause_of(errors)))

    def read(self, *words: str, prefix: Sequence[str] = (), skip: Skip | None = None) -> str:
        with self.stream(*words, prefix=prefix, skip=skip) as output:
            return output.read().decode(errors="replace")

    def supported(self, command: str, *options: str) -> list[str]:
        """Those that this restic has. Debian 12 has 0.14, and Ubuntu 24.04 has 0.16."""
        text = self.read(command, "--help")
        return [each for each in options if each.partition("=")[0] in text]

    def open(self) -> None:
        self.read("cat", "config", "--no-lock", prefix=["timeout", str(OPEN_S)])

    def backups(self, with_checkpoints: bool = False) -> list[Backup]:
        """The oldest first. Readers take no lock, which a full target could not store."""
        tags = [f"--tag={tag}" for tag in ([TAG, CHECKPOINT] if with_checkpoints else [TAG])]
        found = [
            Backup(
                e["id"],
                time_of(e["time"]),
                COMPLETE in e["tags"],
                e["paths"],
                e.get("original", e["id"]),
                CHECKPOINT in e["tags"],
            )
            for e in json.loads(self.read("snapshots", "--no-lock", "--json", *tags)) or []
        ]
        return sorted(found, key=lambda each: each.time)

    def walk(self, backup: Backup, *words: str) -> Generator[Values, None, None]:
        """These paths and what is directly in them, or with `--recursive` all below them.
        Bytes that are not UTF-8 are replaced, so two entries can have the same path."""
        with self.stream("ls", "--no-lock", "--json", backup.id, *words) as output:
            yield from (each for each in map(json.loads, output) if "path" in each)


def watch(
    child: "subprocess.Popen[bytes]",
    errors: deque[str],
    skip: Skip | None,
    has_skipped: threading.Event,
) -> None:
    for raw in child.stderr or []:
        line = raw.decode(errors="replace").replace("\x1b[2K", "").strip()
        message = message_of(line)
        if skip and "item" in message:
            has_skipped.set()
            # The scan only estimates the size.
            if message.get("during") != "scan":
                skip(str(message["item"]), reason_of(message.get("error")))
            continue
        if RETRY.match(line) and any(re.search(cause[0], line) for cause in CAUSES):
            child.terminate()
        errors.append(str(message.get("message", line)).strip())


def message_of(line: str) -> Values:
    """Empty for plain text, which starts with a brace after a newline in a file's name."""
    if found := re.match("ignoring error for (.*?): (.*)", line):
        return {"item": found[1], "error": {"message": found[2]}}
    with suppress(ValueError):
        return dict(json.loads(line)) if line.startswith("{") else {}
    return {}


def reason_of(error: object) -> str:
    """Without the path. Before 0.17 restic gives an error's number, or nothing."""
    fields = error if isinstance(error, dict) else {}
    if fields.get("Err") in range(256):
        return os.strerror(int(fields["Err"])).lower()
    return str(fields.get("message", "unknown error")).rpartition(": ")[2]


def cause_of(errors: Sequence[str]) -> Failure:
    for pattern, kind, cause in CAUSES:
        if any(re.search(pattern, line) for line in errors):
            return kind(cause)
    lines = [e for e in errors if e and not re.search("context canceled|signal .* received", e)]
    fatal = [line for line in lines if line.startswith("Fatal")]
    return Failure(f"restic: {(fatal or lines or ['the target did not answer in time'])[0][:300]}")


def check_mounted(folder: Path) -> None:
    def mount_of(path: Path) -> list[str]:
        present = next(each for each in (path, *path.parents) if each.exists())
        found = run("findmnt", "-nvro", "SOURCE,FSTYPE", "--target", f"{present}/.")
        return found.splitlines()[-1].split()

    own = mount_of(folder)
    if own in (mount_of(Path("/")), mount_of(Path("/var"))):
        advice = "mount another disk there"
        raise Failure(f"the target is not mounted: {folder} is on the system disk; {advice}")
    if own[0].startswith("/dev/zram"):
        raise Failure(f"{folder} is in memory, which would be lost with the cluster")
    if own[1] in ("tmpfs", "devtmpfs", "fuse.glusterfs"):
        raise Failure(f"{folder} is on {own[1]}, which would be lost with the cluster")


def check_reachable(host: str, port: int) -> None:
    try:
        socket.create_connection((host, port), 20).close()
    except OSError as error:
        reason = error.strerror or "no answer"
        raise Failure(f"the target is unreachable: {host}, port {port}: {reason}") from error


def sftp_command(target: Target, private: Path) -> str:
    url = urlsplit(target.address)
    if not re.fullmatch(r"\w[\w.-]*@\w[\w.-]*(:\d+)?", url.netloc):
        raise Failure("an SFTP target is sftp://USER@HOST[:PORT]/FOLDER")
    for name in ("ssh_key", "known_hosts"):
        write_file(private / name, f"{target.secrets.get(name, '').strip()}\n")
    return (
        f"ssh -F /dev/null -i {private}/ssh_key -oUserKnownHostsFile={private}/known_hosts "
        "-oBatchMode=yes -oStrictHostKeyChecking=yes -oServerAliveInterval=20 "
        f"-p {url.port or 22} -l {url.username} -s {url.hostname} sftp"
    )


@contextmanager
def opened(target: Target, may_create: bool = False) -> Iterator[Repository]:
    """Only `setup` creates a repository, so an empty mount point never becomes one."""
    with tempfile.TemporaryDirectory(dir=RUN) as private, ExitStack() as held:
        write_file(Path(private, "password"), target.secrets["password"])
        options = [f"--password-file={private}/password", f"--cache-dir={STATE}/cache"]
        environment, url = {}, urlsplit(target.address.removeprefix("s3:"))
        if target.kind == "folder":
            location = os.path.abspath(target.address.partition(":")[2])
            check_mounted(Path(location))
        else:
            location = target.address
            check_reachable(
                url.hostname or "", url.port or {"http": 80, "https": 443}.get(url.scheme, 22)
            )
        if target.kind == "sftp":
            location = f"sftp:{url.hostname}:{url.path}"
            options += ["-o", f"sftp.command={sftp_command(target, Path(private))}"]
        if target.kind == "s3":
            keys = {"AWS_ACCESS_KEY_ID": "s3_key_id", "AWS_SECRET_ACCESS_KEY": "s3_secret"}
            environment = {name: target.secrets.get(key, "") for name, key in keys.items()}
            # Without them restic would ask a cloud's metadata service.
            if not all(environment.values()):
                raise Failure("the S3 target has no credentials")
        repository = Repository([f"--repo={location}", *options], environment)
        try:
            repository.open()
        except NoRepository:
            if not may_create:
                raise
            repository.read("init")
        if target.kind == "folder":
            # restic has its own mount namespace, so `umount` would not notice it.
            held.enter_context(Path(location, "config").open("rb"))
        yield repository
