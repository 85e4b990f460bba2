"""What the configuration wants, what other nodes publish, and the decisions that follow from both."""

import hashlib
import re
from collections import Counter
from collections.abc import Container
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_os import site_proxy

from . import own
from .build_limits import BuildLimits
from .common import ANY_PLATFORM, PLATFORM, SHA256, VERSION, mapping, text
from .report import Reports

NAME = re.compile(r"(role\.|DATA-)?[a-z][a-z0-9_-]{0,31}")
KEY = re.compile(f"{NAME.pattern}/{VERSION.pattern}")
# Other roles put the recipes of their own environments here, as NAME.json.
RECIPES = Path("/var/lib/cluster-os-environments/roles")
# An environment of the configuration that has such a name replaces the role's recipe.
OF_ROLE = "role."
INSTALLED = ("mounted", "unpacked")
# So many nodes try a build that fails for a reason that may be their own.
MAX_BUILDERS = 2


@dataclass(frozen=True)
class Version:
    name: str
    id: str
    # The artifact or the path of the recipe, or the image for this platform that the operator has supplied.
    source: str | None
    image: str | None
    # A site's environment that came on the installer stick, and is not in the configuration.
    is_of_stick: bool = False
    # Of the image, where it is known.
    size: int = 0

    @property
    def key(self) -> str:
        return f"{self.name}/{self.id}"


def version_of(name: str, entry: dict[str, Any], source: str | None = None) -> Version:
    images, size = mapping(entry.get("images")), entry.get("bytes")
    image = text(images.get(PLATFORM) or images.get(ANY_PLATFORM), SHA256)
    return Version(name, entry["version"], source, image, size=size if type(size) is int else 0)


class Peer:
    """A node's published values, and its report. Whatever has the wrong shape is ignored."""

    def __init__(self, name: str, values: object, report: dict[str, Any]) -> None:
        self.name = name
        self.values = mapping(values)
        self.platform = self.values.get("platform")
        self.own = mapping(report.get("own"))
        self._report = report

    def _part(self, field: str, key: str) -> dict[str, Any]:
        return self.values if key in mapping(self.values.get(field)) else self._report

    def version(self, key: str) -> dict[str, Any]:
        return mapping(mapping(self._part("versions", key).get("versions")).get(key))

    def state(self, key: str) -> object:
        return self.version(key).get("state")

    def image(self, key: str) -> str | None:
        index = self.version(key).get("image")
        artifacts = self._part("versions", key).get("artifacts")
        if not isinstance(index, int) or not isinstance(artifacts, list):
            return None
        return text(artifacts[index], SHA256) if 0 <= index < len(artifacts) else None

    def of_stick(self) -> dict[str, str]:
        """The images of such versions that it has, by NAME/VERSION."""
        listed = mapping(self._report.get("versions")) | mapping(self.values.get("versions"))
        keys = [key for key in listed if self.version(key).get("stick") is True]
        return {key: image for key in keys if KEY.fullmatch(key) and (image := self.image(key))}

    def default(self, name: str) -> str | None:
        return text(mapping(self._part("defaults", name).get("defaults")).get(name), VERSION)


class Cluster:
    def __init__(self, wanted: dict[str, Any], members: dict[str, Any], reports: Reports) -> None:
        self.node: str = wanted["node"]
        self.artifacts = Path(wanted["artifacts"])
        self.variables = {
            key: value for key, value in mapping(wanted["variables"]).items() if key.isidentifier()
        }
        if not any(key.lower() in ("http_proxy", "https_proxy") for key in self.variables):
            self.variables = {**site_proxy.variables(), **self.variables}
        read = reports.read(members, self.artifacts)
        others = sorted(set(members) - {self.node})
        self.members = [Peer(n, members[n], read.get(n, {})) for n in sorted(members) if members[n]]
        self.peers = [member for member in self.members if member.name != self.node]
        self.knows_all_peers = self.node in members and len(self.peers) == len(others)
        self.configured = mapping(wanted["environments"])
        self.limits = own.Limits(wanted)
        self.build_limits = BuildLimits(**wanted.get("build_limits", {}))
        # Queued jobs may have the path of a version that two newer ones have replaced.
        self.replaced_s = 86400 * float(wanted.get("replaced_days", 7))
        self.mistakes = list(self.limits.mistakes)
        # The internal names of users' environments that exceed their limit.
        self.suspended: set[str] = set()
        self.elsewhere: set[str] = set()
        self._removed = mapping(wanted.get("removed"))
        self.removed_from_stick = mapping(wanted.get("removed_from_stick"))
        # The newest version first, then the one before.
        self.environments: dict[str, list[Version]] = {}
        for name, entries in self.configured.items():
            listed = [mapping(each) for each in entries] if isinstance(entries, list) else []
            ids = [text(each.get("version"), VERSION) or "" for each in listed]
            if not NAME.fullmatch(name) or not ids or not all(ids):
                self.mistakes.append(f"{name!r} in the configuration is not as `env add` writes it")
                continue
            self.environments[name] = [
                version_of(name, each, text(each.get("source"), SHA256)) for each in listed
            ]
        for path in sorted(RECIPES.glob("*.json")):
            name, version = OF_ROLE + path.stem, hashlib.sha256(path.read_bytes()).hexdigest()[:10]
            self.environments.setdefault(name, [Version(name, version, str(path), None)])

    def update(self, records: own.Records) -> None:
        """Brings this node's records up to its peers' and the configuration, and adds them here."""
        for peer in self.peers:
            if peer.own != records:
                own.merge(records, own.read_records(peer.own))
        own.apply_removals(records, set(), self._removed)
        existing = own.existing(records, own.cluster_users())
        self.suspended = {own.internal_name(name) for name in self.limits.exceeding(existing)}
        for full_name, record in sorted(existing.items()):
            name = own.internal_name(full_name)
            self.environments[name] = [version_of(name, dict(each)) for each in record["versions"]]

    def keep_to(self, groups: Container[str]) -> None:
        """`groups`: those of this node. It gets no image of a data set for another group."""
        for name in self.configured.keys() & self.environments.keys():
            if str(self.configured[name][0].get("group", "all")) not in groups:
                self.elsewhere.add(name)
                versions = self.environments[name]
                self.environments[name] = [Version(name, each.id, None, None) for each in versions]

    def _alike(self) -> list[Peer]:
        return [peer for peer in self.peers if peer.platform == PLATFORM]

    def image_of(self, version: Version, held: str | None) -> str | None:
        """Two parts of a split cluster may each have built one. The more widely held one wins."""
        if version.image:
            return version.image
        images = [held, *(peer.image(version.key) for peer in self._alike())]
        counts = Counter(image for image in images if image)
        return min(counts, key=lambda image: (-counts[image], image), default=None)

    def failure_of(self, version: Version, has_failed_here: bool) -> tuple[str, str] | None:
        """The node and its message, once no other node is to try."""
        failed = [peer for peer in self._alike() if peer.state(version.key) == "failed"]
        final = [peer for peer in failed if peer.version(version.key).get("final") is True]
        if final or (failed and len(failed) + has_failed_here >= MAX_BUILDERS):
            first = (final or failed)[0]
            return first.name, str(first.version(version.key).get("error"))
        return None

    def builder_of(self, version: Version, is_building_here: bool, is_patient: bool) -> str:
        """A node that has begun goes on; else the first by name that has not failed."""
        states = {peer.name: peer.state(version.key) for peer in self._alike()}
        states[self.node] = "building" if is_building_here else "waiting"
        # A node that has not heard of the version in time may not want it at all.
        able = [n for n, state in states.items() if state != "failed" and (state or is_patient)]
        return min(able, key=lambda name: (states[name] != "building", name))

    def default_of(self, name: str, installed: set[str], current: str | None) -> str | None:
        """The newest version becomes the default once all nodes that run an older one have it."""
        newest, *older = self.environments[name]
        before = [each.id for each in older if each.key in installed]
        if current and current != newest.id and f"{name}/{current}" in installed:
            before.insert(0, current)
        is_late = any(
            peer.default(name) and peer.state(newest.key) not in (*INSTALLED, "absent")
            for peer in self.peers
        )
        has_begun = current == newest.id or any(p.default(name) == newest.id for p in self.peers)
        if newest.key in installed and (has_begun or not is_late or not before):
            return newest.id
        return before[0] if before else None

    def has_all_defaults(self, name: str, installed: set[str]) -> bool:
        """Whether a job finds its files here, on whichever node it has loaded the module."""
        listed = {version.id for version in self.environments[name]}
        defaults = {peer.default(name) for peer in self.peers} & listed
        return all(f"{name}/{version}" in installed for version in defaults)
