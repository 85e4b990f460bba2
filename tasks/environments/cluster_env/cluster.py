"""What the configuration wants, what other nodes publish, and the decisions that follow from both."""

import hashlib
import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .common import PLATFORM

NAME = re.compile(r"(role\.)?[a-z][a-z0-9_-]{0,31}")
VERSION = re.compile(r"[0-9a-f]{10}")
SHA256 = re.compile(r"[0-9a-f]{64}")
# Other roles put the recipes of their own environments here, as NAME.json.
RECIPES = Path("/var/lib/cluster-os-environments/roles")
# An environment of the configuration that has such a name replaces the role's recipe.
OF_ROLE = "role."
INSTALLED = ("mounted", "unpacked")
# So many nodes try a build that fails for a reason that may be their own.
BUILDERS_MOST = 2


@dataclass(frozen=True)
class Version:
    name: str
    id: str
    # The artifact or the path of the recipe, or the image for this platform that the operator has supplied.
    source: str | None
    image: str | None

    @property
    def key(self) -> str:
        return f"{self.name}/{self.id}"


def text(value: object, pattern: re.Pattern[str]) -> str | None:
    return value if isinstance(value, str) and pattern.fullmatch(value) else None


def mapping(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


class Peer:
    """Another node's published values. Whatever has the wrong shape counts as not said."""

    def __init__(self, name: str, values: object) -> None:
        self.name = name
        self._values = mapping(values)
        self.platform = self._values.get("platform")

    def version(self, key: str) -> dict[str, Any]:
        return mapping(mapping(self._values.get("versions")).get(key))

    def state(self, key: str) -> object:
        return self.version(key).get("state")

    def image(self, key: str) -> str | None:
        index, artifacts = self.version(key).get("image"), self._values.get("artifacts")
        if not isinstance(index, int) or not isinstance(artifacts, list):
            return None
        return text(artifacts[index], SHA256) if 0 <= index < len(artifacts) else None

    def default(self, name: str) -> str | None:
        return text(mapping(self._values.get("defaults")).get(name), VERSION)


class Cluster:
    def __init__(self, wanted: dict[str, Any], members: dict[str, Any]) -> None:
        self.node: str = wanted["node"]
        self.artifacts = Path(wanted["artifacts"])
        self.variables = {
            key: value for key, value in mapping(wanted["variables"]).items() if key.isidentifier()
        }
        others = sorted(set(members) - {self.node})
        self.peers = [Peer(name, members[name]) for name in others if members[name]]
        self.has_heard_all = self.node in members and len(self.peers) == len(others)
        self.mistakes: list[str] = []
        # The newest version first, then the one before.
        self.environments: dict[str, list[Version]] = {}
        for name, entries in mapping(wanted["environments"]).items():
            listed = [mapping(each) for each in entries] if isinstance(entries, list) else []
            ids = [text(each.get("version"), VERSION) or "" for each in listed]
            if not NAME.fullmatch(name) or not ids or not all(ids):
                self.mistakes.append(f"{name!r} in the configuration is not as `env add` writes it")
                continue
            self.environments[name] = [
                Version(
                    name,
                    version,
                    text(each.get("source"), SHA256),
                    text(mapping(each.get("images")).get(PLATFORM), SHA256),
                )
                for version, each in zip(ids, listed, strict=True)
            ]
        for path in sorted(RECIPES.glob("*.json")):
            name, version = OF_ROLE + path.stem, hashlib.sha256(path.read_bytes()).hexdigest()[:10]
            self.environments.setdefault(name, [Version(name, version, str(path), None)])

    def _alike(self) -> list[Peer]:
        return [peer for peer in self.peers if peer.platform == PLATFORM]

    def image_of(self, version: Version, own: str | None) -> str | None:
        """Two parts of a split cluster may each have built one. The more widely held one wins."""
        if version.image:
            return version.image
        images = [own, *(peer.image(version.key) for peer in self._alike())]
        counts = Counter(image for image in images if image)
        return min(counts, key=lambda image: (-counts[image], image), default=None)

    def failure_of(self, version: Version, has_failed_here: bool) -> tuple[str, str] | None:
        """The node and its message, once no other node is to try."""
        failed = [peer for peer in self._alike() if peer.state(version.key) == "failed"]
        final = [peer for peer in failed if peer.version(version.key).get("final") is True]
        if final or (failed and len(failed) + has_failed_here >= BUILDERS_MOST):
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
            peer.default(name) and peer.state(newest.key) not in INSTALLED for peer in self.peers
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
