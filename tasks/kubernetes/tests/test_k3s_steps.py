"""What the controller writes for k3s, and which commands it gives in which order. k3s is not run."""

import json
import os
import subprocess
import time
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from cluster_os.system import Waiting, write_file
from cluster_os.view import Node, View

from ..controller import k3s, service
from ..controller.node_names import resolvers_for_pods
from ..controller.plan import Plan

ROLE = Path(__file__).parent.parent
SETTINGS = {"reserved_cpus": 0, "reserved_mb": 256, "container": False}
ONE, TWO = (Node(f"id{n}", f"node{n}", f"10.77.0.{n}") for n in (1, 2))


@pytest.fixture
def calls(tmp_path, monkeypatch):
    paths = {"CONFIG": "config", "DATA": "data", "STATE": "state", "SERVER": "state/server"}
    for name, path in paths.items():
        monkeypatch.setattr(k3s, name, tmp_path / path)
    seen = []
    monkeypatch.setattr(k3s, "systemctl", lambda *words: seen.append(" ".join(words)))
    monkeypatch.setattr(k3s, "run", lambda _, *words, **__: seen.append(" ".join(words)))
    monkeypatch.setattr(k3s, "read_settings", lambda: SETTINGS)
    return seen


def config():
    return json.loads(k3s.CONFIG.read_text())


def write_tokens():
    write_file(k3s.DATA / "server/token", "K10abc::server:first\n")
    write_file(k3s.DATA / "server/agent-token", "K10abc::node:second\n")


def test_the_founder_waits_for_its_tokens_and_is_not_restarted(calls):
    founder = k3s.K3s()
    with pytest.raises(Waiting):
        founder.found(ONE)
    write_tokens()
    founder.found(ONE)
    founder.configure(ONE, True, ONE, SETTINGS)
    founder.start(ONE, True, True)
    assert config()["cluster-init"] is True
    assert set(calls) == {"start --no-block k3s"}
    founder.start(ONE, True, True)
    assert calls[-1] == "restart --no-block k3s"


def test_a_worker_that_boots_before_all_servers_still_names_one(calls):
    down = Node(ONE.id, ONE.name, ONE.ipv4, "down")
    view = View(TWO, {ONE.id: down, TWO.id: TWO})
    server = Plan("0" * 16, "k3s", 1, 0, (ONE.id,), True).other_server(view)
    k3s.K3s().configure(TWO, False, server, SETTINGS)
    assert config()["server"] == "https://10.77.0.1:6443"
    assert "cluster-init" not in config()


@pytest.mark.parametrize("is_server", [False, True])
def test_a_node_that_knows_no_other_server_does_not_found_a_second_cluster(calls, is_server):
    with pytest.raises(Waiting):
        k3s.K3s().configure(TWO, is_server, TWO, SETTINGS)
    assert not k3s.CONFIG.exists()


def test_nodes_get_tokens_that_verify_the_server_and_workers_only_their_own(calls):
    with pytest.raises(Waiting):
        k3s.K3s().grant(TWO, False, False)
    write_tokens()
    assert k3s.K3s().grant(TWO, False, False) == {"agent-token": "K10abc::node:second\n"}
    granted = k3s.K3s().grant(TWO, True, True)
    assert granted == {"server/token": "K10abc::server:first\n", "agent-token": "second"}


@pytest.mark.parametrize(
    ("late_s", "is_starting", "expected"),
    [(-30, False, False), (30, False, True), (30, True, False), (1000, True, True)],
)
def test_a_node_that_imports_its_images_is_given_longer(late_s, is_starting, expected):
    distribution = SimpleNamespace(is_starting=lambda: is_starting)
    node = SimpleNamespace(register_at=time.monotonic() - late_s, distribution=distribution)
    assert service.Service.is_registration_overdue(node) is expected


def test_users_can_read_the_configuration_and_get_an_unpacked_kubectl(calls, tmp_path, monkeypatch):
    for name in ("PROGRAM", "KUBECTL", "RESOLVERS"):
        monkeypatch.setattr(k3s, name, tmp_path / name)
    write_file(k3s.DATA / "data/current/bin/k3s", "unpacked")
    write_file(tmp_path / "packed", "packed")
    supplied = {f"k3s_{kind}{k3s.ARCH}": str(tmp_path / "packed") for kind in ("", "images_")}
    k3s.K3s().install(View(ONE, {}), {"artifacts": supplied, "k3s": {"version": "1"}})
    k3s.K3s().configure(TWO, False, ONE, SETTINGS)
    assert calls == ["kubectl version --client"]
    assert k3s.KUBECTL.read_text() == "unpacked"
    assert [path.stat().st_mode & 0o777 for path in (k3s.KUBECTL, k3s.CONFIG)] == [0o755, 0o644]
    assert config()["resolv-conf"] == str(k3s.RESOLVERS)
    assert "nameserver " in k3s.RESOLVERS.read_text()


def test_pods_return_as_soon_as_the_disk_has_room(calls):
    k3s.K3s().configure(TWO, False, ONE, SETTINGS)
    kubelet = json.loads((k3s.DATA / "agent/etc/kubelet.conf.d/50-cluster-os.conf").read_text())
    assert kubelet["evictionMinimumReclaim"] == {"nodefs.available": "0", "imagefs.available": "0"}
    assert {"memory.available", "nodefs.inodesFree"} < set(kubelet["evictionHard"])


@pytest.mark.parametrize(
    ("servers", "kept"),
    [
        (["fe80::1%2", "192.0.2.53", "2001:db8::53"], ["192.0.2.53", "2001:db8::53"]),
        (["127.0.0.53", "169.254.1.1", "nonsense"], ["10.43.0.0"]),
    ],
)
def test_pods_get_the_name_servers_that_they_can_reach_and_no_public_one(servers, kept):
    def text(addresses):
        return "search example.edu\n" + "".join(f"nameserver {each}\n" for each in addresses)

    assert resolvers_for_pods(text(servers)) == text(kept)


def test_pods_get_the_mesh_address_for_a_nodes_long_name():
    api = Mock()
    k3s.K3s().install_addons(api, View(ONE, {ONE.id: ONE, TWO.id: TWO}))
    path, manifest = api.apply.call_args.args
    assert path == "/api/v1/namespaces/kube-system/configmaps/coredns-custom"
    assert manifest["data"]["cluster-os.server"].split() == [
        *["node1.cluster.local:53", "node2.cluster.local:53", "{", "hosts", "/dev/null", "{"],
        *["10.77.0.1", "node1.cluster.local", "10.77.0.2", "node2.cluster.local", "ttl", "30"],
        *["}", "}"],
    ]


def test_k3s_gets_the_iptables_that_removes_its_rules():
    packages = (ROLE / "vars.yml").read_text().partition("kubernetes_packages:")[2].split("}}")[0]
    assert "'iptables'" in packages.partition("== 'upstream' else")[2]


def test_a_container_gets_the_native_snapshotter():
    assert k3s.config_of(TWO, False, ONE, SETTINGS | {"container": True})["snapshotter"] == "native"


def test_kubectl_always_names_a_kubeconfig(tmp_path):
    script = (ROLE / "kubectl").read_text().replace("exec /opt", "echo $KUBECONFIG #")
    (tmp_path / ".kube").mkdir()
    (tmp_path / ".kube/config").touch()
    printed = subprocess.check_output(["sh", "-c", script], env={"HOME": str(tmp_path)}, text=True)
    assert printed == f"{tmp_path}/.kube/config\n"


@pytest.mark.skipif(os.geteuid() != 0, reason="a network namespace needs root")
def test_without_a_router_there_are_routes_and_a_later_router_wins():
    script = f"""{ROLE}/k3s/routes; {ROLE}/k3s/routes; ip -o route get 10.43.0.1; ip route show default
        ip link add lan type bridge; ip address add 192.0.2.2/24 dev lan; ip link set lan up
        ip route add default via 192.0.2.1 metric 1024; ip -o route get 198.51.100.1"""
    printed = subprocess.check_output(["unshare", "--net", "sh", "-ec", script], text=True)
    devices = [line.split(" dev ")[1].split()[0] for line in printed.splitlines()]
    assert devices == ["kube-route", "kube-route", "lan"]
