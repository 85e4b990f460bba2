from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import hooks


@pytest.mark.parametrize(
    ("servers", "serving", "held", "is_allowed"),
    [
        ("abc", "abc", "", True),
        ("abc", "bc", "", True),
        ("abc", "ab", "", False),
        ("abc", "abc", "c", False),
        ("ab", "ab", "", False),
        ("abcde", "abcde", "c", True),
        ("b", "b", "", True),
    ],
)
def test_maintenance_of_a_keeps_the_majority(monkeypatch, servers, serving, held, is_allowed):
    plan = SimpleNamespace(servers=servers, serving=lambda _: [Node(n, n, "") for n in serving])
    view = View(Node("a", "a", ""), {}, maintenance=list(held))
    monkeypatch.setattr(hooks, "stored_plan", lambda: plan)
    monkeypatch.setattr(hooks, "read_view", lambda _: view)
    monkeypatch.setattr(hooks.Member, "load", lambda: SimpleNamespace(cluster="id"))
    with nullcontext() if is_allowed else pytest.raises(Failure, match="majority"):
        hooks.maintenance("check", "node")


@pytest.mark.parametrize(
    ("step", "scope", "namespace", "owner", "is_used"),
    [
        ("spare", "node", "jupyter", "", True),
        ("spare", "node", "user-ada", "Job", True),
        ("spare", "node", "jupyter", "ReplicaSet", False),
        ("idle", "node", "jupyter", "", True),
        ("idle", "node", "user-ada", "", False),
        ("idle", "cluster", "user-ada", "", True),
    ],
)
def test_an_update_waits_for_pods_that_cannot_move(
    monkeypatch, step, scope, namespace, owner, is_used
):
    pod = {"name": "a", "namespace": namespace, "ownerReferences": [{"kind": owner}] * bool(owner)}
    monkeypatch.setattr(hooks, "pods", lambda _: [pod])
    with pytest.raises(Failure, match="the pod a") if is_used else nullcontext():
        hooks.maintenance(step, scope)
