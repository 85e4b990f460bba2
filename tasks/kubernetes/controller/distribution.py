"""The steps in which k3s and upstream Kubernetes differ."""

import shutil
import time
from abc import ABC, abstractmethod
from pathlib import Path

from cluster_os.system import Failure, log
from cluster_os.view import Node, View

from .api import Api
from .common import Settings
from .join import Grant

SNAPSHOTS_KEPT = 5


class Distribution(ABC):
    # Without .crt and .key: who signs clients' certificates, and who the API server's.
    client_authority: Path
    server_authority: Path
    units: tuple[str, ...]
    ctr: tuple[str, ...]
    # Folders that `purge` deletes, besides the role's own.
    data: tuple[Path, ...]
    # The files of the role's state that belong with a snapshot.
    keys: tuple[str, ...]
    snapshots: Path
    # A node that has lost its credentials cannot join until its old Node is deleted.
    refuses_known_names = False

    @abstractmethod
    def install(self, view: View, settings: Settings) -> str:
        """Puts the programs in place and names their version, or raises Waiting."""

    def published(self) -> dict[str, object]:
        return {}

    @abstractmethod
    def found(self, me: Node) -> None:
        """Makes this node the first server; afterwards it can answer `grant`."""

    @abstractmethod
    def grant(self, node: Node, as_server: bool, is_new: bool) -> Grant:
        """On a server. `is_new`: the node is about to become a server."""

    @abstractmethod
    def configure(self, me: Node, is_server: bool, via: Node, settings: Settings) -> None:
        """Writes the configuration from the last grant. `via`: another server, if there is one."""

    @abstractmethod
    def start(self, me: Node, is_server: bool, restart: bool) -> None: ...

    def is_starting(self) -> bool:
        """Whether it is still doing what comes before kubelet, such as importing images."""
        return False

    @abstractmethod
    def retire(self) -> None:
        """Stops being a server, and puts the database aside."""

    def keep_only(self, servers: list[Node]) -> None:  # noqa: B027
        """Removes other members from etcd, where deleting their Node does not."""

    def install_addons(self, api: Api, view: View) -> None:  # noqa: B027
        """What the distribution does not bring by itself."""

    def last_snapshot(self) -> float:
        whole = [each for each in self.snapshots.glob("*") if each.suffix != ".part"]
        return max((each.stat().st_mtime for each in whole), default=0)

    def is_snapshot_due(self) -> bool:
        return False

    @abstractmethod
    def snapshot(self) -> Path: ...

    def keys_for(self, snapshot: Path, token: Path | None) -> dict[str, str] | None:
        """The `keys` to replace, if the snapshot is of an earlier cluster."""
        if token is not None:
            raise Failure("--token is for k3s only")
        return None

    @abstractmethod
    def reset(self, me: Node, snapshot: Path | None) -> None:
        """Makes this stopped server etcd's only member."""

    @abstractmethod
    def restore(self, me: Node, snapshot: Path) -> None:
        """As `reset`, with a snapshot of other machines. Its `keys` are in place."""


def put_aside(folder: Path) -> None:
    """The last three copies are kept, in case one held the only data."""
    if not folder.exists():
        return
    for old in sorted(folder.parent.glob(f"{folder.name}.former-*"))[:-2]:
        shutil.rmtree(old)
    kept = folder.rename(folder.with_name(f"{folder.name}.former-{int(time.time())}"))
    log(f"the former database is kept as {kept}")
