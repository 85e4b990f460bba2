"""Stock k3s: one program, one configuration file and one unit. Not run by the tests."""

import hashlib
import json
import mmap
import os
import platform
import re
import secrets
import shutil
import tempfile
import threading
import time
from pathlib import Path

from cluster_os.system import PACKED, Failure, Waiting, read_json, read_text, run, write_file
from cluster_os.view import Node, View

from .api import Api
from .common import API_PORT, STATE, Settings, read_settings, systemctl
from .distribution import Distribution, put_aside
from .join import Grant
from .k3s_release import download, file_names, packed_files
from .limits import KUBELET, server_mb
from .node_names import long_names_block, resolvers_for_pods

PROGRAM = Path("/usr/local/bin/k3s")
CONFIG = Path("/etc/rancher/k3s/config.yaml")
DATA = Path("/var/lib/rancher/k3s")
KUBECTL = Path("/opt/cluster-os/kubernetes/bin/kubectl")
SERVER = STATE / "server"
# Without it, k3s replaces the node's servers by 8.8.8.8 if one of them is link-local.
RESOLVERS = STATE / "resolv.conf"
# The first lists the servers behind systemd-resolved's stub.
NODE_RESOLVERS = (Path("/run/systemd/resolve/resolv.conf"), Path("/etc/resolv.conf"))
# It starts a server's password from which that of the workers is derived.
DERIVING = "v2-"
ARCH = {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())
RETRY_S = 600
KUBELET_HEAD = {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration"}


def config_of(me: Node, is_server: bool, via: Node | None, settings: Settings) -> dict[str, object]:
    """`via`: None for the first server. Tokens are named by their files."""
    reserved = f"cpu={settings['reserved_cpus']},memory={settings['reserved_mb']}Mi"
    kubelet = [f"system-reserved={reserved}"]
    config: dict[str, object] = {
        "node-name": me.name,
        "node-ip": me.ipv4,
        "flannel-iface": "cos0",
        "resolv-conf": str(RESOLVERS),
        "token-file": f"{SERVER}/token" if is_server else f"{STATE}/agent-token",
        "kubelet-arg": kubelet,
    }
    if settings["container"]:
        # overlayfs does not work on overlayfs.
        config["snapshotter"] = "native"
    if is_server:
        kubelet.append(f"kube-reserved=memory={server_mb(settings)}Mi")
        config["agent-token-file"] = f"{STATE}/agent-token"
        config["disable"] = ["traefik", "servicelb", "local-storage", "metrics-server"]
        # The role apps is on.
        if settings.get("mutating"):
            config["disable"] = ["traefik", "servicelb", "local-storage"]
            config["kube-apiserver-arg"] = [
                "feature-gates=MutatingAdmissionPolicy=true",
                "runtime-config=admissionregistration.k8s.io/v1beta1=true",
            ]
    start = {"server": f"https://{via.ipv4}:{API_PORT}"} if via else {"cluster-init": True}
    return config | start


def password_of(token: str) -> str:
    """A full token is K10HASH::USER:PASSWORD, where the hash is of the cluster's authority."""
    return token.strip().rpartition(":")[2]


def agent_password(password: str) -> str:
    return hashlib.sha256(f"agent of {password}".encode()).hexdigest()


def copy_program(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    new = Path(shutil.copyfile(source, target.with_name(".k3s.new")))
    new.chmod(0o755)
    new.replace(target)


class K3s(Distribution):
    refuses_known_names = True
    client_authority = DATA / "server/tls/client-ca"
    server_authority = DATA / "server/tls/server-ca"
    units = ("k3s",)
    ctr = (str(PROGRAM), "ctr")
    data = (DATA, CONFIG.parent, Path("/etc/rancher/node"))
    snapshots = DATA / "server/db/snapshots"
    keys = ("server/token", "agent-token")

    def __init__(self) -> None:
        # The version and the architecture, then the artifacts of the program and of its images.
        self._files: list[str] = []
        self._download: threading.Thread | None = None
        self._failure: tuple[str, float, object] | None = None
        self._installed: list[Path] = []
        self._is_founding = False

    def published(self) -> dict[str, object]:
        return {"arch": ARCH, "k3s": self._files, "artifacts": self._files[2:]}

    def install(self, view: View, settings: Settings) -> str:
        supplied = [settings["artifacts"].get(f"k3s_{kind}{ARCH}") for kind in ("", "images_")]
        paths = [Path(each) for each in supplied if each]
        if len(paths) < 2:
            folder = Path(settings["artifact_folder"])
            paths = [folder / each for each in self._release(view, settings)]
        if not all(path.exists() for path in paths):
            raise Waiting("fetching k3s from the other nodes")
        if paths != self._installed:
            images = DATA / "agent/images/k3s-airgap-images.tar.zst"
            for source, target in zip(paths, (PROGRAM, images), strict=True):
                copy_program(source, target)
            # This unpacks k3s, which it would otherwise do in the home of each user of kubectl.
            run(PROGRAM, "kubectl", "version", "--client", timeout=600)
            copy_program(DATA / "data/current/bin/k3s", KUBECTL)
            self._installed = paths
        resolvers = next((read_text(path) for path in NODE_RESOLVERS if path.exists()), "")
        write_file(RESOLVERS, resolvers_for_pods(resolvers))
        # The same on both architectures.
        programs = [settings["artifacts"].get(f"k3s_{arch}") for arch in ("amd64", "arm64")]
        return f"{settings['k3s']['version']} {programs}"

    def _release(self, view: View, settings: Settings) -> list[str]:
        release = settings["k3s"]
        key = [release["version"], ARCH]
        kept = STATE / "k3s.json"
        offered = [self._files, json.loads(kept.read_text()) if kept.exists() else None]
        offered += [node.values.get("k3s") for node in view.nodes.values()]
        pinned = {name: release["sha256"].get(name) for name in file_names(ARCH)}
        for files in offered:
            if is_release(files, key, list(pinned.values())):
                self._files = list(files or [])
                write_file(kept, json.dumps(self._files))
                return self._files[2:]
        packed = packed_files(release["version"], ARCH, PACKED)
        if all(path.exists() for path in packed):
            self._add(release["version"], packed)
            write_file(kept, json.dumps(self._files))
            for path in packed:
                path.unlink()
            return self._release(view, settings)
        alike = [n for n in view.nodes.values() if n.is_up and n.values.get("arch") == ARCH]
        if not alike or alike[0].id != view.me.id:
            raise Waiting(f"{alike[0].name if alike else 'a node'} downloads k3s")
        if self._failure and time.monotonic() < self._failure[1] and self._failure[2] == release:
            raise Failure(self._failure[0])
        if self._download is None or not self._download.is_alive():
            self._download = threading.Thread(target=self._fetch, args=(settings,), daemon=True)
            self._download.start()
        raise Waiting(f"downloading k3s {release['version']}")

    def _add(self, version: str, paths: list[Path]) -> None:
        added = [run("cluster-os", "artifact", "add", each, timeout=900) for each in paths]
        self._files = [version, ARCH, *(each.strip() for each in added)]

    def _fetch(self, settings: Settings) -> None:
        release = settings["k3s"]
        try:
            with tempfile.TemporaryDirectory(dir=STATE) as folder:
                self._add(release["version"], download(release, ARCH, Path(folder)))
        except Failure as error:
            self._failure = (str(error), time.monotonic() + RETRY_S, release)

    def found(self, me: Node) -> None:
        if not (SERVER / "token").exists():
            password = DERIVING + secrets.token_hex(32)
            write_file(STATE / "agent-token", agent_password(password))
            write_file(SERVER / "token", password)
        self._write_config(me, True, None, read_settings())
        systemctl("start --no-block", "k3s")
        self._is_founding = True
        if not (DATA / "server/agent-token").exists():
            raise Waiting("k3s is creating its database and its certificate authorities")

    def grant(self, node: Node, as_server: bool, is_new: bool) -> Grant:
        """With a full token, a node verifies the server before it sends the password."""
        token, agents = (read_text(DATA / "server" / name) for name in ("token", "agent-token"))
        if not (token.startswith("K10") and agents.startswith("K10")):
            raise Waiting("k3s has not written its tokens yet")
        if as_server:
            return {"server/token": token, "agent-token": password_of(agents)}
        return {"agent-token": agents}

    def configure(self, me: Node, is_server: bool, via: Node, settings: Settings) -> None:
        is_alone = via.id == me.id
        # With a database on the disk, k3s ignores `cluster-init` and `server`.
        is_founder = (DATA / "server/db/etcd").exists() or "cluster-init" in (
            read_json(CONFIG) or {}
        )
        if is_alone and not (is_server and is_founder):
            raise Waiting("waiting for a server")
        self._write_config(me, is_server, None if is_alone else via, settings)

    def _write_config(
        self, me: Node, is_server: bool, via: Node | None, settings: Settings
    ) -> None:
        # It holds no secret, and `k3s kubectl` warns a user who cannot read it.
        config = json.dumps(config_of(me, is_server, via, settings), indent=2)
        write_file(CONFIG, config + "\n", 0o644)
        drop_in = DATA / "agent/etc/kubelet.conf.d/50-cluster-os.conf"
        write_file(drop_in, json.dumps(KUBELET_HEAD | KUBELET) + "\n")
        write_file(STATE / "node.env", f"MODE={'server' if is_server else 'agent'}\n")

    def start(self, me: Node, is_server: bool, restart: bool) -> None:
        # The founder has just started with these settings, and may still be setting up etcd.
        restart, self._is_founding = restart and not self._is_founding, False
        systemctl(f"{'restart' if restart else 'start'} --no-block", "k3s")

    def is_starting(self) -> bool:
        return run("systemctl", "show", "--value", "-p", "ActiveState", "k3s") == "activating\n"

    def retire(self) -> None:
        systemctl("stop", "k3s")
        put_aside(DATA / "server")
        shutil.rmtree(SERVER, ignore_errors=True)

    def install_addons(self, api: Api, view: View) -> None:
        """The site's own keys in that ConfigMap stay."""
        name = "coredns-custom"
        manifest = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {"name": name},
            "data": {"cluster-os.server": long_names_block(view)},
        }
        api.apply(f"/api/v1/namespaces/kube-system/configmaps/{name}", manifest)

    def snapshot(self) -> Path:
        run(PROGRAM, "etcd-snapshot", "save", timeout=600)
        run(PROGRAM, "etcd-snapshot", "prune", timeout=600)
        return max(self.snapshots.iterdir(), key=lambda each: each.stat().st_mtime)

    def keys_for(self, snapshot: Path, token: Path | None) -> dict[str, str] | None:
        """k3s moves the database away before it finds that a token is wrong."""
        own = password_of(read_text(SERVER / "token"))
        password = own if token is None else password_of(token.read_text(errors="replace"))
        if not is_token_of(snapshot, password):
            whose = "this cluster's token" if token is None else "that token"
            raise Failure(
                f"the snapshot was not made with {whose}, so nothing was changed; "
                f"give the copy of {SERVER}/token from its time with --token FILE"
            )
        if token is None or password == own:
            return None
        if password.startswith(DERIVING):
            return {"server/token": password, "agent-token": agent_password(password)}
        beside = token.with_name("agent-token")
        if not beside.is_file():
            raise Failure(
                "that token is of a release before 1.2, so nothing was changed; "
                f"put the copy of {STATE}/agent-token from its time into {token.parent}"
            )
        return {"server/token": password, "agent-token": password_of(read_text(beside))}

    def reset(self, me: Node, snapshot: Path | None) -> None:
        # It refuses while the configuration names a server.
        self._write_config(me, True, None, read_settings())
        restore = [f"--cluster-reset-restore-path={snapshot}"] if snapshot else []
        # Its check for a token ignores `token-file`.
        environment = os.environ | {"K3S_TOKEN": password_of(read_text(SERVER / "token"))}
        run(PROGRAM, "server", "--cluster-reset", *restore, timeout=900, env=environment)

    def restore(self, me: Node, snapshot: Path) -> None:
        """k3s takes its authorities from the snapshot, where the token encrypts them."""
        # The snapshot may lie in the folder that is put aside.
        with tempfile.TemporaryDirectory(dir=STATE) as folder:
            copy = Path(shutil.copy(snapshot, folder))
            put_aside(DATA / "server")
            self.reset(me, copy)


def is_token_of(snapshot: Path, password: str) -> bool:
    """k3s stores the cluster's keys in etcd, under the start of the password's hash."""
    key = f"/bootstrap/{hashlib.sha256(password.encode()).hexdigest()[:12]}"
    if snapshot.stat().st_size == 0:
        return False
    with snapshot.open("rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as data:
        return data.find(key.encode()) >= 0


def is_release(files: object, key: list[str], pinned: list[str | None]) -> bool:
    """Whether another node's values name this release, with the hashes that the operator has set."""
    if not isinstance(files, list) or len(files) != 4 or files[:2] != key:
        return False
    return all(
        isinstance(digest, str)
        and re.fullmatch("[0-9a-f]{64}", digest)
        and wanted in (None, digest)
        for digest, wanted in zip(files[2:], pinned, strict=True)
    )
