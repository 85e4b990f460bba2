"""Upstream Kubernetes: conda-forge's programs with Debian's containerd and etcd, as systemd units."""

import json
import shutil
import time
from pathlib import Path
from typing import Any

from cluster_os.system import Failure, Waiting, link, run, write_file
from cluster_os.view import Node, View

from . import pki
from .api import Api
from .common import API_PORT, KUBECONFIG, LOCAL_API, PODS, STATE, TOOL, Settings, systemctl
from .distribution import SNAPSHOTS_KEPT, Distribution, put_aside
from .join import Grant
from .limits import KUBELET, server_mb

PROGRAMS = Path("/opt/cluster-os/kubernetes")
SERVER, ETCD, SNAPSHOTS = STATE / "server", STATE / "etcd", STATE / "snapshots"
SHARED = ["ca.crt", "ca.key", "etcd.crt", "etcd.key", "proxy.crt", "proxy.key", "accounts.key"]
CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
NODE = ("kubelet", "kube-proxy", "kube-network")
CONTAINERD = "/run/kube-containerd/containerd.sock"
API_NAMES = ["kubernetes", "kubernetes.default", "kubernetes.default.svc", "10.43.0.1", "localhost"]
SNAPSHOT_S = 12 * 3600
# Pods cannot reach Docker's resolver, so lab/environment.ts lists the servers behind it.
LAB_RESOLVERS = Path("/etc/resolv.pods.conf")


def etcdctl(*words: str, at: str = "127.0.0.1") -> str:
    own = [f"--cert={SERVER}/etcd.pem", f"--key={SERVER}/etcd.pem", f"--cacert={SERVER}/etcd.crt"]
    return run("etcdctl", f"--endpoints=https://{at}:2379", "--command-timeout=60s", *own, *words)


def members(at: str = "127.0.0.1") -> dict[str, dict[str, Any]]:
    """By peer URL."""
    listed = json.loads(etcdctl("member", "list", "--write-out=json", at=at))["members"]
    return {each["peerURLs"][0]: each for each in listed}


def restore_command() -> list[str]:
    """Ubuntu 24.04 has etcd 3.4, which has no etcdutl."""
    command = [shutil.which("etcdutl") or "etcdctl", "snapshot", "restore"]
    # Clients that watch must notice that the revisions have gone back.
    bump = ["--bump-revision=1000000000", "--mark-compacted"]
    return command + (bump if "--bump-revision" in run(*command, "--help") else [])


def peer_url(node: Node) -> str:
    return f"https://{node.ipv4}:2380"


class Upstream(Distribution):
    client_authority = server_authority = SERVER / "ca"
    units = (*NODE, *CONTROL_PLANE, "kube-etcd", "kube-containerd")
    ctr = ("ctr", f"--address={CONTAINERD}")
    data = (Path("/var/lib/kube-containerd"),)
    snapshots = SNAPSHOTS
    keys = ("server/ca.crt", "server/ca.key", "server/accounts.key")
    _has_new_config = False

    def install(self, view: View, settings: Settings) -> str:
        prefix = view.environment("kubernetes", "installing Kubernetes")
        link(PROGRAMS, Path(prefix))
        return prefix

    def found(self, me: Node) -> None:
        for name in ("ca", "etcd", "proxy"):
            pki.make_authority(SERVER / name)
        if not (SERVER / "accounts.key").exists():
            # The API server derives the public key only from this older form.
            write_file(SERVER / "accounts.key", run("openssl", "ec", stdin=pki.make_key()))
        write_file(SERVER / "etcd.env", f"MEMBERS={me.name}={peer_url(me)}\nSTATE=new\n")

    def grant(self, node: Node, as_server: bool, is_new: bool) -> Grant:
        user = f"system:node:{node.name}"
        grant = {
            "kubelet.pem": pki.issue(SERVER / "ca", user, "system:nodes", [node.name, node.ipv4])
        }
        if as_server:
            grant |= {f"server/{name}": (SERVER / name).read_text() for name in SHARED}
        if is_new:
            grant |= {"server/etcd.env": self._add_member(node), "server/learner": self._ip}
        return grant

    _ip = ""

    def _add_member(self, node: Node) -> str:
        """As a learner, so that a join that fails halfway does not cost the quorum."""
        if stale := members().get(peer_url(node)):
            etcdctl("member", "remove", f"{stale['ID']:x}")
        try:
            etcdctl("member", "add", node.name, "--learner", f"--peer-urls={peer_url(node)}")
        except Failure as error:
            # etcd refuses until all members have been connected for five seconds.
            raise Waiting(f"etcd does not accept a new member yet: {error}") from error
        listed = [f"{each.get('name') or node.name}={url}" for url, each in members().items()]
        return f"MEMBERS={','.join(listed)}\nSTATE=existing\n"

    def configure(self, me: Node, is_server: bool, via: Node, settings: Settings) -> None:
        self._ip = me.ipv4
        write_file(STATE / "node.env", f"NAME={me.name}\nIP={me.ipv4}\n")
        kubelet = json.dumps(kubelet_config(me, is_server, settings), indent=2)
        self._has_new_config |= write_file(STATE / "kubelet.json", kubelet)
        write_file(STATE / "kube-proxy.json", json.dumps(proxy_config(me, settings), indent=2))
        authority, identity = (STATE / "server-ca.crt").read_text(), STATE / "kubelet.pem"
        is_renewed = write_file(
            STATE / "kubelet.conf", pki.kubeconfig(LOCAL_API, authority, identity.read_text())
        )
        if is_server and (is_renewed or not (SERVER / "scheduler.conf").exists()):
            self._issue_own(me, authority)

    def _issue_own(self, me: Node, authority: str) -> None:
        ca, own = SERVER / "ca", [me.name, me.ipv4, "127.0.0.1"]
        names = [*own, *API_NAMES, "kubernetes.default.svc.cluster.local"]
        write_file(SERVER / "apiserver.pem", pki.issue(ca, "kube-apiserver", names=names))
        write_file(SERVER / "to-kubelet.pem", pki.issue(ca, "kube-apiserver", "system:masters"))
        write_file(SERVER / "etcd.pem", pki.issue(SERVER / "etcd", me.name, names=own))
        write_file(SERVER / "proxy.pem", pki.issue(SERVER / "proxy", "front-proxy-client"))
        for name in ("controller-manager", "scheduler"):
            identity = pki.issue(ca, f"system:kube-{name}")
            config = pki.kubeconfig(f"https://127.0.0.1:{API_PORT}", authority, identity)
            write_file(SERVER / f"{name}.conf", config)

    def start(self, me: Node, is_server: bool, restart: bool) -> None:
        systemctl("start", "kube-containerd")
        if is_server:
            # etcd reads its certificate at each connection, and needs no restart.
            systemctl("start", "kube-etcd")
            self._promote(me)
        # Its pods go on, so this needs no turn among the servers.
        if self._has_new_config and not restart:
            systemctl("try-restart", "kubelet")
        systemctl("restart" if restart else "start", *NODE, *(CONTROL_PLANE if is_server else ()))
        self._has_new_config = False

    def _promote(self, me: Node) -> None:
        marker = SERVER / "learner"
        if not marker.exists():
            return
        try:
            own = members(marker.read_text())[peer_url(me)]
            if own.get("isLearner"):
                etcdctl("member", "promote", f"{own['ID']:x}", at=marker.read_text())
        except (Failure, KeyError) as error:
            raise Failure(f"etcd is catching up: {error}") from error
        marker.unlink()

    def retire(self) -> None:
        systemctl("stop", *CONTROL_PLANE, "kube-etcd")
        put_aside(ETCD)
        shutil.rmtree(SERVER, ignore_errors=True)

    def keep_only(self, servers: list[Node]) -> None:
        for url, member in members().items():
            if url not in map(peer_url, servers):
                etcdctl("member", "remove", f"{member['ID']:x}")

    def install_addons(self, api: Api, view: View) -> None:
        manifest = (TOOL / "upstream/coredns.yaml").read_text()
        kubectl = [f"{PROGRAMS}/bin/kubectl", f"--kubeconfig={KUBECONFIG}"]
        run(*kubectl, "apply", "--server-side", "--force-conflicts", "-f", "-", stdin=manifest)

    def is_snapshot_due(self) -> bool:
        return time.time() - self.last_snapshot() > SNAPSHOT_S

    def snapshot(self) -> Path:
        SNAPSHOTS.mkdir(mode=0o700, exist_ok=True)
        path = SNAPSHOTS / time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime())
        etcdctl("snapshot", "save", str(path))
        for old in sorted(SNAPSHOTS.glob("*.db"))[:-SNAPSHOTS_KEPT]:
            old.unlink()
        return path

    def reset(self, me: Node, snapshot: Path | None) -> None:
        """Restoring gives etcd a new cluster id, so former members cannot talk to it."""
        source = [str(snapshot)] if snapshot else [f"{ETCD}/member/snap/db", "--skip-hash-check"]
        restored = STATE / "etcd.restored"
        shutil.rmtree(restored, ignore_errors=True)
        own = [f"--name={me.name}", f"--initial-cluster={me.name}={peer_url(me)}"]
        own += [f"--initial-advertise-peer-urls={peer_url(me)}", f"--data-dir={restored}"]
        token = f"--initial-cluster-token=recovered-{int(time.time())}"
        run(*restore_command(), *source, *own, token, timeout=600)
        put_aside(ETCD)
        restored.rename(ETCD)
        (SERVER / "learner").unlink(missing_ok=True)
        self.found(me)

    def restore(self, me: Node, snapshot: Path) -> None:
        self.reset(me, snapshot)
        systemctl("start", "kube-etcd")
        # The records of the former machines, and of their API servers.
        for kind in ("minions", "masterleases"):
            etcdctl("del", "--prefix", f"/registry/{kind}/", "--dial-timeout=60s")


def kubelet_config(me: Node, is_server: bool, settings: Settings) -> dict[str, object]:
    config: dict[str, object] = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "address": me.ipv4,
        "containerRuntimeEndpoint": f"unix://{CONTAINERD}",
        "tlsCertFile": f"{STATE}/kubelet.pem",
        "tlsPrivateKeyFile": f"{STATE}/kubelet.pem",
        "authentication": {"x509": {"clientCAFile": f"{STATE}/server-ca.crt"}},
        "clusterDNS": ["10.43.0.10"],
        "clusterDomain": "cluster.local",
        "failSwapOn": False,
        "cgroupDriver": "systemd",
        "imageGCHighThresholdPercent": 95,
        "systemReserved": {
            "cpu": str(settings["reserved_cpus"]),
            "memory": f"{settings['reserved_mb']}Mi",
        },
        "kubeReserved": {"memory": f"{server_mb(settings) if is_server else 0}Mi"},
        **KUBELET,
    }
    # systemd-resolved's stub is on an address that pods cannot reach.
    if Path("/run/systemd/resolve/resolv.conf").exists():
        config["resolvConf"] = "/run/systemd/resolve/resolv.conf"
    if settings["container"]:
        eviction = {
            "memory.available": "100Mi",
            "nodefs.available": "1%",
            "imagefs.available": "1%",
        }
        resolvers = str(LAB_RESOLVERS) if LAB_RESOLVERS.exists() else ""
        config |= {"cgroupDriver": "cgroupfs", "oomScoreAdj": 0, "resolvConf": resolvers}
        config |= {"evictionHard": eviction, "imageGCHighThresholdPercent": 100}
    return config


def proxy_config(me: Node, settings: Settings) -> dict[str, object]:
    config: dict[str, object] = {
        "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
        "kind": "KubeProxyConfiguration",
        "mode": "nftables",
        "clusterCIDR": PODS,
        "hostnameOverride": me.name,
        "healthzBindAddress": "127.0.0.1:10256",
        # The default is the node's own address alone, which is that of the mesh.
        "nodePortAddresses": ["0.0.0.0/0"],
        "clientConnection": {"kubeconfig": str(KUBECONFIG)},
    }
    if settings["container"]:
        # These belong to the whole machine.
        waits = {"tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s"}
        config |= {"oomScoreAdj": 0, "conntrack": {"maxPerCore": 0, "min": 0, **waits}}
    return config
