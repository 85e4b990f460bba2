"""Who gets a port, how namespaces are named, and when a deleted volume goes."""

import socket

from cluster_os.view import Node, View

from ..controller import balancers, volumes
from ..controller.common import for_one
from ..controller.namespaces import User
from ..controller.service import Apps


def service(name, port, created, addresses=(), namespace="default"):
    return {
        "metadata": {"name": name, "namespace": namespace, "creationTimestamp": created},
        "spec": {"type": "LoadBalancer", "ports": [{"port": port, "protocol": "TCP"}]},
        "status": {"loadBalancer": {"ingress": [{"ip": each} for each in addresses]}},
    }


def decided(services, *offers):
    found = balancers.decide(balancers.balancers_in(services), list(offers))
    return {each["metadata"]["name"]: (addresses, why) for each, addresses, why in found}


def test_a_service_keeps_its_port_against_an_older_one_that_changes_to_it():
    offer = balancers.Offer("n1", "a", {"5000/TCP": True})
    assert decided([service("old", 5000, "1"), service("has", 5000, "2", ["a"])], offer) == {
        "has": (["a"], ""),
        "old": ([], "port 5000/TCP is taken by another Service"),
    }


def test_only_nodes_that_have_found_the_port_free_are_used():
    offers = [
        balancers.Offer("n1", "a", {"22/TCP": True}),
        balancers.Offer("n2", "b", {"22/TCP": False}),
        balancers.Offer("n3", "c", {}),
    ]
    assert decided([service("x", 22, "1")], *offers) == {"x": (["a"], "port 22/TCP is taken on n2")}


def test_a_port_is_not_free_while_a_program_listens_or_node_ports_may_use_it():
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        assert not balancers.is_free("127.0.0.1", f"{port}/TCP")
    assert balancers.is_free("127.0.0.1", f"{port}/TCP")
    assert not balancers.is_free("127.0.0.1", "30443/TCP")


def test_names_that_differ_give_valid_namespaces_that_differ():
    names = ["ann", "a.b", "a_b", "a-b", "a-b--1001", "_x", "y" * 64]
    found = [User(name, 1000 + at).namespace for at, name in enumerate(names)]
    assert found[:4] == ["user-ann", "user-a-b--1001", "user-a-b--1002", "user-a-b"]
    assert len(set(found)) == len(names) and max(map(len, found)) <= 63


def test_a_deleted_volume_is_kept_for_a_week(tmp_path):
    volumes.create(tmp_path / "pvc-1")
    volumes.set_aside(tmp_path / "pvc-1", {"namespace": "n", "name": "c"})
    [kept] = (tmp_path / "deleted").iterdir()
    since = int(kept.name.partition("_")[0])
    assert volumes.expired(tmp_path, since + 6 * 86400, 7) == []
    assert volumes.expired(tmp_path, since + 8 * 86400, 7) == [kept]
    assert volumes.expired(tmp_path, since + 86400, 0.5) == [kept]


def test_local_volumes_expire_while_kubernetes_is_down(tmp_path, monkeypatch):
    (tmp_path / "deleted/1_n_c_pvc-1").mkdir(parents=True)
    (tmp_path / "settings.json").write_text('{"users": [], "deleted_volume_days": 7}')
    removed = []
    monkeypatch.setattr("tasks.apps.controller.configuration.APPLIED", tmp_path / "settings.json")
    monkeypatch.setitem(volumes.FOLDERS, "local", tmp_path)
    monkeypatch.setattr(
        "tasks.apps.controller.volumes.succeeds", lambda *argv: removed.append(argv[-1].name)
    )
    assert Apps().status(View(Node("id", "node1", "10.0.0.1"), {}))["state"] == "working"
    assert removed == ["1_n_c_pvc-1"]


def test_a_pass_that_only_waits_does_not_report_the_failures_of_the_last():
    apps, view = Apps(), View(Node("id", "node1", "10.0.0.1"), {})
    with for_one({"metadata": {"name": "claim"}}):
        raise OSError("no space")
    assert apps.values(view)["status"] == "claim: no space"
    status = apps.status(view)
    assert (status["state"], status["values"]["status"]) == ("working", "")
