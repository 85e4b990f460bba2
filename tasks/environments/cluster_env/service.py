"""cluster-os-environments.service: brings this node to what the playbook has written down."""

import hashlib
import json
import os
import signal
import socket
import time
from dataclasses import dataclass
from pathlib import Path

from . import agent, install
from .builder import Builder
from .cluster import INSTALLED, OF_ROLE, Cluster, Version
from .common import ENVS, PLATFORM, BuildError, write_file

STATE = Path("/var/lib/cluster-os-environments")
RUN = Path("/run/cluster-os-environments")
BUSY_S, IDLE_S = 1, 15
# A node that has not heard from all others waits this long before it builds.
LISTEN_S = 20
RETRY_S = 600
# Queued jobs may have the path of a version that two newer ones have replaced.
REPLACED_S = 7 * 86400
ERROR_MOST = 400
# Exit codes of the probe.
READY, FAILED, WORKING = 0, 78, 75


@dataclass
class Standing:
    """Where one version stands on this node. `final`: see BuildError."""

    state: str
    note: str = ""
    image: str | None = None
    final: bool = False


class Service:
    def __init__(self) -> None:
        file = STATE / "installed.json"
        kept = json.loads(file.read_text()) if file.exists() else {}
        # By NAME/VERSION: its image, and since when the configuration no longer lists it.
        self.images: dict[str, str] = kept.get("images", {})
        self.dropped: dict[str, float] = kept.get("dropped", {})
        self.defaults: dict[str, str] = kept.get("defaults", {})
        self.failures: dict[str, tuple[BuildError, float]] = {}
        self.first_seen: dict[str, float] = {}
        self.builder: Builder | None = None

    def run(self) -> None:
        os.umask(0o022)
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGHUP])
        address = os.environ.pop("NOTIFY_SOCKET", "")
        while True:
            is_busy = self.step()
            if address:
                with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
                    notify.sendto(b"READY=1", address.replace("@", "\0", 1))
                address = ""
            signal.sigtimedwait([signal.SIGHUP], BUSY_S if is_busy else IDLE_S)

    def step(self) -> bool:
        """True while something is under way."""
        wanted = (STATE / "wanted.json").read_bytes()
        cluster = Cluster(json.loads(wanted), agent.read_members(RUN / "members.json"))
        self.collect_build(cluster)
        standings = {
            version.key: self.settle(cluster, version, is_newest=version is versions[0])
            for versions in cluster.environments.values()
            for version in versions
        }
        try:
            self.offer(cluster, standings)
        except OSError as error:
            cluster.mistakes.append(f"the modules cannot be written: {error.strerror}")
        code, message = verdict(cluster, standings, self.defaults)
        write_file(RUN / "roles.json", json.dumps(self.of_roles(cluster, standings)))
        changed = [
            write_file(RUN / "published.json", json.dumps(self.published(cluster, standings))),
            write_file(RUN / "ready", f"{code} {' '.join(message.split())}\n"),
        ]
        write_file(RUN / "seen", hashlib.sha256(wanted).hexdigest())
        if any(changed):
            agent.ask("refresh")
        states = {standing.state for standing in standings.values()}
        return code == WORKING or self.builder is not None or bool(states & {"waiting", "fetching"})

    def collect_build(self, cluster: Cluster) -> None:
        builder = self.builder
        if builder is None:
            return
        newest = {versions[0].key: versions[0] for versions in cluster.environments.values()}
        version = newest.get(builder.key)
        is_needed = (
            version is not None
            and cluster.image_of(version, None) is None
            and cluster.builder_of(version, True, False) == cluster.node
        )
        if builder.is_alive():
            if not is_needed:
                builder.stop()
            return
        self.builder = None
        if builder.image and is_needed:
            self.images[builder.key] = builder.image
        elif builder.error and is_needed:
            self.fail(builder.key, builder.error)

    def fail(self, key: str, error: BuildError) -> None:
        print(f"{key}: {error}", flush=True)
        self.failures[key] = (error, time.monotonic())

    def failure(self, key: str) -> BuildError | None:
        error, since = self.failures.get(key, (None, 0.0))
        return error if error and (error.is_final or time.monotonic() - since < RETRY_S) else None

    def settle(self, cluster: Cluster, version: Version, is_newest: bool) -> Standing:
        key = version.key
        method = install.method_of(key)
        own = self.images.get(key)
        if own and not method and not (cluster.artifacts / own).exists():
            own = None
        image = cluster.image_of(version, own)
        if image is None:
            if method:
                return Standing(method)
            return self.build(cluster, version) if is_newest else Standing("absent")
        is_here = (cluster.artifacts / image).exists()
        if method and (image == own or not is_here or not install.uninstall(key)):
            return Standing(method, image=image)
        if not is_here:
            return Standing("fetching", image=image)
        # A failed build is no reason against an image that another node has made.
        error = self.failure(key) if own == image else None
        if error is None:
            self.images[key] = image
            try:
                install.install(key, cluster.artifacts / image)
                return Standing(install.method_of(key) or "failed", image=image)
            except (BuildError, OSError) as cause:
                error = BuildError(f"it cannot be unpacked: {cause}")
                self.fail(key, error)
        return Standing("failed", str(error), image)

    def build(self, cluster: Cluster, version: Version) -> Standing:
        key = version.key
        if version.source is None:
            return Standing("failed", f"its packed file is not for {PLATFORM}", final=True)
        if self.builder and self.builder.key == key:
            return Standing("building", self.builder.progress)
        if error := self.failure(key):
            return Standing("failed", str(error), final=error.is_final)
        if failure := cluster.failure_of(version, has_failed_here=key in self.failures):
            # A node that has failed before tries again, unless the recipe is at fault.
            peer = next(each for each in cluster.peers if each.name == failure[0])
            if key not in self.failures or peer.version(key).get("final") is True:
                return Standing("blocked", f"{failure[1]} (on {failure[0]})")
        listened = time.monotonic() - self.first_seen.setdefault(key, time.monotonic())
        name = cluster.builder_of(version, False, is_patient=listened < LISTEN_S)
        if name != cluster.node:
            return Standing("waiting", f"{name} builds it")
        source = cluster.artifacts / version.source
        if (
            self.builder
            or not source.exists()
            or not (cluster.has_heard_all or listened > LISTEN_S)
        ):
            return Standing("waiting", "about to build")
        self.builder = Builder(key, source, cluster.variables)
        self.builder.start()
        return Standing("building", self.builder.progress)

    def offer(self, cluster: Cluster, standings: dict[str, Standing]) -> None:
        installed = {key for key in self.images if install.method_of(key)}
        defaults = {
            name: cluster.default_of(name, installed, self.defaults.get(name))
            for name in cluster.environments
        }
        self.defaults = {name: version for name, version in defaults.items() if version}
        kept = set(standings) | {f"{name}/{version}" for name, version in self.defaults.items()}
        offered = {n: version for n, version in self.defaults.items() if not n.startswith(OF_ROLE)}
        install.offer(installed & kept, offered)
        install.set_features([n for n in offered if cluster.has_all_defaults(n, installed)])
        self.dropped = {k: self.dropped.get(k, time.time()) for k in self.images if k not in kept}
        for key, since in list(self.dropped.items()):
            is_removed = key.split("/")[0] not in cluster.environments
            is_due = is_removed or key not in installed or time.time() - since > REPLACED_S
            if is_due and install.uninstall(key):
                del self.images[key], self.dropped[key]
        state = {"images": self.images, "dropped": self.dropped, "defaults": self.defaults}
        write_file(STATE / "installed.json", json.dumps(state))

    def of_roles(self, cluster: Cluster, standings: dict[str, Standing]) -> dict[str, object]:
        """For each role's environment, where it is mounted or why it is not."""
        said: dict[str, object] = {}
        for name, (newest, *_) in cluster.environments.items():
            code, note = judged(cluster, newest, standings[newest.key], self.defaults)
            default = self.defaults.get(name)
            if name.startswith(OF_ROLE):
                where = {"prefix": f"{ENVS}/{name}/{default}"} if default else {}
                said[name.removeprefix(OF_ROLE)] = {"note": note, "failed": code == FAILED, **where}
        return said

    def published(self, cluster: Cluster, standings: dict[str, Standing]) -> dict[str, object]:
        sources = [each.source for listed in cluster.environments.values() for each in listed]
        images = [standing.image for standing in standings.values()]
        artifacts = list(
            dict.fromkeys(each for each in sources + images if each and each[0] != "/")
        )
        versions: dict[str, dict[str, object]] = {}
        room = 4 * ERROR_MOST
        for key, standing in standings.items():
            entry: dict[str, object] = {"state": standing.state}
            image = standing.image
            if image and self.images.get(key) == image and (cluster.artifacts / image).exists():
                entry["image"] = artifacts.index(image)
            if standing.state == "failed":
                error = " ".join(standing.note.encode("ascii", "ignore").decode().split())
                entry |= {"error": error[: max(60, min(room, ERROR_MOST))], "final": standing.final}
                room -= len(str(entry["error"]))
            versions[key] = entry
        builder = self.builder
        return {
            "platform": PLATFORM,
            "versions": versions,
            "defaults": self.defaults,
            "artifacts": artifacts,
            "status": f"building {builder.key}: {builder.progress}" if builder else "",
        }


def judged(
    cluster: Cluster, newest: Version, standing: Standing, defaults: dict[str, str]
) -> tuple[int, str]:
    is_retried = any(peer.state(newest.key) in ("building", "waiting") for peer in cluster.peers)
    if standing.state == "failed" and is_retried and not standing.final:
        return WORKING, f"another node tries, as here {standing.note}"
    if standing.state in ("failed", "blocked"):
        return FAILED, standing.note
    if standing.state not in INSTALLED:
        return WORKING, standing.note if standing.state == "waiting" else standing.state
    if defaults.get(newest.name) != newest.id:
        return WORKING, "waiting until all nodes have the new version"
    return READY, ""


def verdict(
    cluster: Cluster, standings: dict[str, Standing], defaults: dict[str, str]
) -> tuple[int, str]:
    found = [(FAILED, mistake) for mistake in cluster.mistakes]
    for name, (newest, *_) in cluster.environments.items():
        code, note = judged(cluster, newest, standings[newest.key], defaults)
        # A role reports on its own environment.
        if code != READY and not name.startswith(OF_ROLE):
            found.append((code, f"{name}: {note}"))
    return max(found, key=lambda each: each[0], default=(READY, ""))


def remove_all() -> None:
    install.offer(set(), {})
    install.set_features([])
    for prefix in ENVS.glob("*/*"):
        install.uninstall(str(prefix.relative_to(ENVS)), is_forced=True)
