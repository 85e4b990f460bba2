"""The controller: builds, fetches and mounts the environments that this node should have."""

import json
import os
import signal
import socket
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from cluster_os.controller import Controller
from cluster_os.system import ACCOUNTS, Failure, Waiting, read_json, write_file
from cluster_os.view import Values, View

from . import (
    agent,
    cpu,
    cuda,
    data_sets,
    earlier_jobs,
    install,
    own,
    report,
    sharing,
    stick,
    wanted,
)
from .builder import Builder
from .cluster import INSTALLED, OF_ROLE, RECIPES, Cluster, Version
from .common import ENVS, PLATFORM, RESTORED, RUN, STATE
from .fit import Fit
from .image import OF_DATA, is_background
from .old_versions import OldVersions
from .own_builder import USERS, remove_tree

BUSY_S, IDLE_S = 1, 15
# While nothing has changed, the files and mounts are checked this often.
CHECK_S = 900
# After a change to a user's environment, the node follows its peers closely for this long.
ATTENTIVE_S = 120
# A node that lacks the values of some others waits this long before it builds.
LISTEN_S = 20
RETRY_S = 600


@dataclass
class VersionStatus:
    """One version on this node. `final`: the recipe is at fault, so no other node tries."""

    state: str
    note: str = ""
    image: str | None = None
    final: bool = False


class Service(Controller):
    def __init__(self) -> None:
        kept = read_json(STATE / "installed.json") or {}
        # By NAME/VERSION: its image, and since when the configuration no longer lists it.
        self.images: dict[str, str] = kept.get("images", {})
        self.dropped: dict[str, float] = kept.get("dropped", {})
        self.defaults: dict[str, str] = kept.get("defaults", {})
        self.failures: dict[str, tuple[Failure, float]] = {}
        self.first_seen: dict[str, float] = {}
        self.of_stick: dict[str, str] = {}
        self.builder: Builder | None = None
        self.reports = report.Reports()
        self.driver = cuda.Driver()
        self.old_versions = OldVersions()
        self.fit = Fit()
        self.earlier_jobs = earlier_jobs.EarlierJobs()
        self.in_use: set[str] | None = None
        # What the last step saw and when, if it left nothing to do.
        self.converged: tuple[object, float] | None = None
        self.own_seen: tuple[object, float] = (None, 0.0)
        self.problem: Failure | None = None
        self.last_values: Values | None = None

    def serve(self) -> None:
        os.umask(0o022)
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        address = os.environ.pop("NOTIFY_SOCKET", "")
        if wanted.SETTINGS.exists():
            wanted.EARLIER.unlink(missing_ok=True)
        # At boot, jobs need their environments before the agent has a view.
        for key, image in self.images.items():
            if key not in self.dropped and not install.method_of(key):
                with suppress(Failure, OSError):
                    install.install(key, Path(wanted.settings()["artifacts"]) / image)
        if address:
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
                notify.sendto(b"READY=1", address.replace("@", "\0", 1))
        self.run(agent.ROLE)

    def reconcile(self, view: View) -> None:
        self.interval_s = self.max_retry_s = BUSY_S if self.step(view) else IDLE_S
        if self.problem:
            raise self.problem.with_traceback(None)

    def values(self, view: View) -> Values | None:
        return self.last_values

    def step(self, view: View) -> bool:
        """True while something is in progress."""
        listed, members = wanted.read(view), agent.members_of(view)
        groups = {"all", *(name for name, ids in view.groups.items() if view.me.id in ids)}
        self.fit.level, lowest = view.me.cpu_level, cpu.lowest(view)
        seen = (
            json.dumps(listed),
            members,
            groups,
            local_changes(),
            view.revision,
            self.fit.level,
            lowest,
        )
        if self.converged and self.converged[0] == seen and time.monotonic() < self.converged[1]:
            return False
        cluster = Cluster(listed, members, self.reports)
        with own.stored_records() as records:
            cluster.update(records)
        cluster.keep_to(groups)
        self.of_stick = stick.add_to(cluster)
        self.in_use = None
        drivers = [self.driver.version(), *(peer.values.get("cuda") for peer in cluster.peers)]
        write_file(cuda.OF_CLUSTER, cuda.oldest(drivers), 0o644)
        write_file(cpu.OF_CLUSTER, cpu.ARCHSPECS.get(lowest, "") + "\n", 0o644)
        self.collect_build(cluster)
        is_changing = self.earlier_jobs.update(cluster, records)
        # Before a new version is mounted in a folder, and again for new folders.
        sharing.apply(records, self.earlier_jobs.uids)
        statuses = {
            version.key: self.converge(cluster, version, is_newest=version is versions[0])
            for versions in cluster.environments.values()
            for version in versions
        }
        try:
            self.offer(cluster, statuses)
        except OSError as error:
            cluster.mistakes.append(f"the modules cannot be written: {error.strerror}")
        cluster.mistakes += sharing.apply(records, self.earlier_jobs.uids)
        self.problem = first_problem(cluster, statuses, self.defaults)
        of_roles = self.of_roles(cluster, statuses)
        write_file(RUN / "roles.json", json.dumps(of_roles), 0o644)
        self.last_values = self.published(cluster, statuses, records) | {"local_values": of_roles}
        states = {each.state for key, each in statuses.items() if not is_background(key)}
        is_busy = (
            isinstance(self.problem, Waiting)
            or self.builder is not None
            or bool(states & {"waiting", "fetching"})
            or self.reports.is_waiting
            or self.reports.is_own_late
        )
        is_open = self.is_own_open(cluster, statuses, records)
        # Time alone ends these, or a process that exits.
        has_failed = any(each.state == "failed" and not each.final for each in statuses.values())
        is_timed = has_failed or is_changing or any(self.is_due(cluster, k) for k in self.dropped)
        is_converged = not (is_busy or is_open or is_timed or cluster.mistakes)
        self.converged = (seen, time.monotonic() + CHECK_S) if is_converged else None
        return is_busy or (is_open and time.monotonic() - self.own_seen[1] < ATTENTIVE_S)

    def is_own_open(
        self, cluster: Cluster, statuses: dict[str, VersionStatus], records: own.Records
    ) -> bool:
        """Whether a data set or a user's environment is on its way here, or to another node."""
        newest = [each[0] for name, each in cluster.environments.items() if is_background(name)]
        states = {key: each.state for key, each in statuses.items() if is_background(key)}
        if self.own_seen[0] != (records, states):
            self.own_seen = ((records, states), time.monotonic())
        return (
            "fetching" in states.values()
            or any(states[v.key] in INSTALLED and self.defaults.get(v.name) != v.id for v in newest)
            or any(peer.own != records for peer in cluster.peers)
            or any(
                peer.state(each.key) == "fetching" or peer.default(each.name) not in (None, each.id)
                for each in newest
                for peer in cluster.peers
            )
            or bool(self.reports.missing)
        )

    def uninstall(self, key: str) -> bool:
        """False where a process still uses it."""
        if self.in_use is None:
            self.in_use = install.keys_in_use()
        return key not in self.in_use and install.uninstall(key)

    def collect_build(self, cluster: Cluster) -> None:
        builder = self.builder
        if builder is None:
            return
        newest = {versions[0].key: versions[0] for versions in cluster.environments.values()}
        version = newest.get(builder.key)
        is_needed = (
            version is not None
            and not install.method_of(builder.key)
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

    def fail(self, key: str, error: Failure) -> None:
        print(f"{key}: {error}", flush=True)
        self.failures[key] = (error, time.monotonic())

    def failure(self, key: str) -> Failure | None:
        error, since = self.failures.get(key, (None, 0.0))
        return error if error and (error.is_final or time.monotonic() - since < RETRY_S) else None

    def converge(self, cluster: Cluster, version: Version, is_newest: bool) -> VersionStatus:
        key = version.key
        if version.name in cluster.suspended:
            return VersionStatus("over the limit")
        if is_background(version.name) and version.image is None:
            return VersionStatus("absent")
        method = install.method_of(key)
        held = self.images.get(key) or (read_json(RESTORED) or {}).get(key)
        if held and not method and not (cluster.artifacts / held).exists():
            held = None
        image = cluster.image_of(version, held)
        if image is None and key in self.of_stick:
            image = (
                self.of_stick[key] if (cluster.artifacts / self.of_stick[key]).exists() else None
            )
        if image is None:
            if method:
                return VersionStatus(method)
            return self.build(cluster, version) if is_newest else VersionStatus("absent")
        is_here = (cluster.artifacts / image).exists()
        if method and (image == held or not is_here or not self.uninstall(key)):
            return VersionStatus(method, image=image)
        if not is_here:
            if OF_DATA in key and (
                lack := data_sets.lack_of_space(cluster.artifacts / image, version.size)
            ):
                return VersionStatus("failed", lack)
            return VersionStatus("fetching", image=image)
        # A failed build is no reason against an image that another node has made.
        error = self.failure(key) if self.images.get(key) == held == image else None
        if error is None:
            self.images[key] = image
            try:
                install.install(key, cluster.artifacts / image)
                return VersionStatus(install.method_of(key) or "failed", image=image)
            except (Failure, OSError) as cause:
                error = Failure(f"it cannot be unpacked: {cause}")
                self.fail(key, error)
        return VersionStatus("failed", str(error), image)

    def build(self, cluster: Cluster, version: Version) -> VersionStatus:
        key = version.key
        if version.source is None:
            return VersionStatus("failed", f"its packed file is not for {PLATFORM}", final=True)
        if self.builder and self.builder.key == key:
            return VersionStatus("building", self.builder.progress)
        if error := self.failure(key):
            return VersionStatus("failed", str(error), final=error.is_final)
        if failure := cluster.failure_of(version, has_failed_here=key in self.failures):
            # A node that has failed before tries again, unless the recipe is at fault.
            peer = next(each for each in cluster.peers if each.name == failure[0])
            if key not in self.failures or peer.version(key).get("final") is True:
                return VersionStatus("blocked", f"{failure[1]} (on {failure[0]})")
        listened = time.monotonic() - self.first_seen.setdefault(key, time.monotonic())
        name = cluster.builder_of(version, False, is_patient=listened < LISTEN_S)
        if name != cluster.node:
            return VersionStatus("waiting", f"{name} builds it")
        source = cluster.artifacts / version.source
        if (
            self.builder
            or not source.exists()
            or self.reports.is_waiting
            or not (cluster.knows_all_peers or listened > LISTEN_S)
        ):
            return VersionStatus("waiting", "about to build")
        self.builder = Builder(key, source, cluster.variables)
        self.builder.start()
        return VersionStatus("building", self.builder.progress)

    def offer(self, cluster: Cluster, statuses: dict[str, VersionStatus]) -> None:
        installed = {key for key in self.images if install.method_of(key)}
        withheld = cluster.suspended | cluster.elsewhere
        defaults = {
            name: cluster.default_of(name, installed, self.defaults.get(name))
            for name in cluster.environments
            if name not in withheld
        }
        self.defaults = {name: version for name, version in defaults.items() if version}
        kept = {key for key in statuses if key.split("/")[0] not in withheld}
        kept |= {f"{name}/{version}" for name, version in self.defaults.items()}
        offered = {n: version for n, version in self.defaults.items() if not n.startswith(OF_ROLE)}
        self.fit.update({key: self.images[key] for key in installed}, offered)
        unmet = self.fit.unmet()
        install.offer(installed & kept, offered, unmet)
        runnable = installed - unmet.keys()
        names = [name for name, version in offered.items() if f"{name}/{version}" in runnable]
        install.set_features([name for name in names if cluster.has_all_defaults(name, runnable)])
        self.dropped = {k: self.dropped.get(k, time.time()) for k in self.images if k not in kept}
        for key in list(self.dropped):
            if (key not in installed or self.is_due(cluster, key)) and self.uninstall(key):
                del self.images[key], self.dropped[key]
        state = {"images": self.images, "dropped": self.dropped, "defaults": self.defaults}
        write_file(STATE / "installed.json", json.dumps(state), 0o644)

    def is_due(self, cluster: Cluster, key: str) -> bool:
        """A replaced data set is not kept, nor a user's version, which would escape their limit."""
        is_removed = key.split("/")[0] not in cluster.environments
        return (
            is_removed or is_background(key) or time.time() - self.dropped[key] > cluster.replaced_s
        )

    def of_roles(self, cluster: Cluster, statuses: dict[str, VersionStatus]) -> dict[str, object]:
        """For each role's environment, where it is mounted or why it is not."""
        entries: dict[str, object] = {}
        for name, (newest, *_) in cluster.environments.items():
            if name.startswith(OF_ROLE):
                problem = version_problem(cluster, newest, statuses[newest.key], self.defaults)
                default = self.defaults.get(name)
                entries[name.removeprefix(OF_ROLE)] = {
                    "note": str(problem or ""),
                    "failed": problem is not None and problem.is_final,
                    **({"prefix": f"{ENVS}/{name}/{default}"} if default else {}),
                }
        return entries

    def published(
        self, cluster: Cluster, statuses: dict[str, VersionStatus], records: own.Records
    ) -> dict[str, object]:
        entries: dict[str, report.Entry] = {}
        for version in (each for listed in cluster.environments.values() for each in listed):
            key, status = version.key, statuses[version.key]
            # An image that is over the limit is kept, as the limit may be raised again.
            image = status.image or (None if status.state == "failed" else version.image)
            is_held = self.images.get(key) == image and (cluster.artifacts / str(image)).exists()
            entries[key] = report.Entry(
                status.state,
                version.source,
                image,
                is_held,
                status.note,
                status.final,
                version.is_of_stick,
                *self.fit.of(key),
            )
        values, rest = report.split(entries, self.defaults, records)
        is_fetching = any(each.state == "fetching" for each in entries.values())
        self.reports.store(rest, cluster.artifacts, may_wait=is_fetching)
        reports = [self.reports.own, *self.reports.named]
        background = [each for each in reports if each] + (rest["artifacts"] if rest else [])
        builder = self.builder
        warnings = [
            data_sets.warning(name, cluster.node, statuses[newest.key].note)
            for name, (newest, *_) in cluster.environments.items()
            if name.startswith(OF_DATA) and statuses[newest.key].state == "failed"
        ][:1]
        dropped = {key: self.images[key] for key in self.dropped}
        warnings += self.old_versions.warnings(cluster.artifacts, dropped)
        return {
            **values,
            earlier_jobs.KEY: self.earlier_jobs.since,
            **({"report": self.reports.own} if self.reports.own else {}),
            **({"cpu_level": self.fit.level} if self.fit.level else {}),
            **({"cuda": driver} if (driver := self.driver.version()) else {}),
            **({"protection": {"warnings": warnings}} if warnings else {}),
            "background_artifacts": list(dict.fromkeys(background)),
            "artifact_names": {
                each.image: key.split("/")[0] for key, each in entries.items() if each.image
            },
            "status": f"building {builder.key}: {builder.progress}"
            if builder
            else self.fit.status(self.defaults),
        }


def local_changes() -> list[int]:
    """Changes when a user or a role's recipe comes or goes, or a user changes an environment."""
    paths = [ACCOUNTS, RECIPES, RESTORED, stick.RECOVERED, STATE / "own.json"]
    return [path.stat().st_mtime_ns if path.exists() else 0 for path in paths]


def version_problem(
    cluster: Cluster, newest: Version, status: VersionStatus, defaults: dict[str, str]
) -> Failure | None:
    is_retried = any(peer.state(newest.key) in ("building", "waiting") for peer in cluster.peers)
    if status.state == "failed" and is_retried and not status.final:
        return Waiting(f"another node is trying; here: {status.note}")
    if status.state in ("failed", "blocked"):
        return Failure(status.note, is_final=True)
    if status.state not in INSTALLED:
        return Waiting(status.note if status.state == "waiting" else status.state)
    if defaults.get(newest.name) != newest.id:
        return Waiting("waiting until all nodes have the new version")
    return None


def first_problem(
    cluster: Cluster, statuses: dict[str, VersionStatus], defaults: dict[str, str]
) -> Failure | None:
    found = [Failure(mistake, is_final=True) for mistake in cluster.mistakes]
    for name, (newest, *_) in cluster.environments.items():
        problem = version_problem(cluster, newest, statuses[newest.key], defaults)
        # A role reports on its own environment. The node is ready without the others.
        if problem and not name.startswith(OF_ROLE) and not is_background(name):
            found.append(type(problem)(f"{name}: {problem}", problem.is_final))
    return max(found, key=lambda each: each.is_final, default=None)


def remove_all() -> None:
    install.offer(set(), {})
    install.set_features([])
    for prefix in ENVS.glob("[!.]*/*"):
        install.uninstall(str(prefix.relative_to(ENVS)), is_forced=True)
    remove_tree(USERS)
