"""What an operator, or the role's removal, asks of this node."""

import fcntl
import os
import secrets
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from cluster_os.system import Failure, log, write_file
from cluster_os.view import View, read_view

from .common import RECOVERY_LOCK, ROLE, STATE, read_settings, systemctl
from .member import LEAVING, Member, distribution_of
from .plan import Plan, stored_plan

SERVICE = "cluster-os-kubernetes.service"
LINKS = ("cni0", "kube-vxlan", "flannel.1", "kube-route")
MOUNTS = ("/var/lib/kubelet/", "/run/kube-containerd/", "/run/k3s/", "/run/netns/cni-")
LEAVE_S = 300


def quietly(*argv: str) -> str:
    if not shutil.which(argv[0]):
        return ""
    return subprocess.run(argv, capture_output=True, text=True, check=False).stdout


def stop() -> None:
    """Ends Kubernetes and its pods here, and frees its ports. The data stays."""
    distribution = distribution_of(Member.load().distribution or read_settings()["distribution"])
    for unit in (*distribution.units, "kube-api-proxy.socket", "kube-api-proxy.service"):
        quietly("systemctl", "stop", unit)
    # Pods and their shims outlive their runtime on purpose.
    for process in Path("/proc").glob("[0-9]*"):
        try:
            words = (process / "cmdline").read_bytes()
            is_shim = b"containerd-shim" in words and b"\0k8s.io\0" in words
            if is_shim or "kubepods" in (process / "cgroup").read_text():
                os.kill(int(process.name), signal.SIGKILL)
        except OSError:
            continue
    mounted = [line.split()[1] for line in Path("/proc/mounts").read_text().splitlines()]
    for path in sorted((each for each in mounted if each.startswith(MOUNTS)), reverse=True):
        quietly("umount", "--lazy", path)
    for name in LINKS:
        quietly("ip", "link", "delete", name)
    for family, table in (("ip", "kube-proxy"), ("ip6", "kube-proxy"), ("ip", "cluster_os_pods")):
        quietly("nft", "delete", "table", family, table)
    rules = quietly("iptables-save").splitlines(keepends=True)
    others = [line for line in rules if not any(w in line for w in ("KUBE-", "CNI-", "FLANNEL"))]
    if others != rules:
        subprocess.run(["iptables-restore"], input="".join(others), text=True, check=False)
    shutil.rmtree("/run/cni-ipam", ignore_errors=True)
    (STATE / "cni/10-cluster-os.conflist").unlink(missing_ok=True)


def leave() -> None:
    """Evicts the pods, and hands the server's place on."""
    member = Member.load()
    if not member.cluster:
        return
    LEAVING.touch()
    try:
        systemctl("reload", SERVICE)
        view = read_view(ROLE)
        if member.is_server:
            options = ["--ignore-daemonsets", "--delete-emptydir-data", "--force", "--timeout=120s"]
            log(quietly("kubectl", "drain", view.me.name, *options).strip())
        others = [n.values for n in view.nodes.values() if n.is_up and n.id != view.me.id]
        has_successor = any(each.get("able") and not each.get("leaving") for each in others)
        deadline = time.monotonic() + LEAVE_S
        while has_successor and Member.load().is_server:
            if time.monotonic() > deadline:
                raise Failure("this node is still a server: see cluster-os status")
            time.sleep(1)
    except BaseException:
        LEAVING.unlink()
        raise


def purge() -> None:
    if quietly("systemctl", "is-enabled", SERVICE).strip() == "enabled":
        raise Failure("the role kubernetes is on: set `state: off` for it first")
    if not STATE.exists():
        return log("this node has no Kubernetes data")
    stop()
    distribution = distribution_of(Member.load().distribution or read_settings()["distribution"])
    for folder in (*distribution.data, Path("/var/lib/kubelet"), STATE):
        shutil.rmtree(folder, ignore_errors=True)
    log("the Kubernetes data on this node is deleted")


def server() -> Member:
    member = Member.load()
    if not member.is_server:
        raise Failure("this node is not a server; cluster-os status names the servers")
    return member


def snapshot() -> Path:
    return distribution_of(server().distribution).snapshot()


@contextmanager
def controller_stopped() -> Iterator[None]:
    try:
        with RECOVERY_LOCK.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            systemctl("stop", SERVICE)
            yield
    finally:
        systemctl("start", SERVICE)


def restore(
    file: Path,
    keys: dict[str, str],
    member: Member,
    plan: Plan,
    view: View,
    edit: Callable[[], None] = lambda: None,
) -> None:
    """Under a new cluster id, so that all nodes join again, with the authority in `keys`.
    `edit` runs before the API server starts."""
    distribution = distribution_of(member.distribution)
    with controller_stopped():
        stop()
        for name, text in keys.items():
            write_file(STATE / name, text)
        distribution.restore(view.me, file)
        edit()
        cluster, epoch = secrets.token_hex(8), plan.epoch + 1
        replace(plan, cluster=cluster, epoch=epoch, serial=0, servers=(view.me.id,)).save()
        replace(member, cluster=cluster, epoch=epoch, identity="", stamp="").save()


def recover(file: Path | None, token_file: Path | None) -> None:
    """Makes this server the only one. Former servers that return start afresh."""
    member, plan, view = server(), stored_plan(), read_view(ROLE)
    if plan is None:
        raise Failure("this node has no record of the servers")
    for each in (file, token_file):
        if each is not None and not each.is_file():
            raise Failure(f"{each} is not a file")
    if token_file and not file:
        raise Failure("--token needs --snapshot")
    # By the members that are up: servers that are only starting do not serve yet.
    if file is None and 2 * sum(node.is_up for node in plan.nodes(view)) > len(plan.servers):
        raise Failure("most servers are up, so a recovery needs --snapshot")
    distribution = distribution_of(member.distribution)
    if file and (keys := distribution.keys_for(file, token_file)):
        restore(file, keys, member, plan, view)
    else:
        with controller_stopped():
            systemctl("stop", *distribution.units)
            distribution.reset(view.me, file)
            member.epoch, member.stamp = plan.epoch + 1, ""
            replace(plan, epoch=member.epoch, serial=0, servers=(view.me.id,)).save()
            member.save()
    log(f"{view.me.name} is now the only server; others are added as nodes are available")
