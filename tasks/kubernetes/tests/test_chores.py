from unittest.mock import Mock

import pytest
from cluster_os.view import Node, View

from ..controller.chores import MEMBER, TIER, Chores


@pytest.mark.parametrize(
    ("tier", "labels", "patches"),
    [
        (0, {}, []),
        (20, {}, [{TIER: "20"}]),
        (20, {TIER: "20"}, []),
        (0, {TIER: "20"}, [{TIER: None}]),
    ],
)
def test_the_label_follows_the_tier(tier: int, labels: dict, patches: list) -> None:
    node, api = Node("1", "a", "", tier=tier), Mock()
    metadata = {"name": "a", "labels": labels, "annotations": {MEMBER: "1"}, "resourceVersion": "1"}
    item, plan = {"metadata": metadata, "spec": {}}, Mock(serving=lambda _: [])
    Chores(Mock())._sync_node(api, item, View(node, {"1": node}), plan)
    assert [call.args[2]["metadata"]["labels"] for call in api.call.call_args_list] == patches


@pytest.mark.parametrize(("name", "method"), [("a", "PATCH"), ("b", "DELETE")])
def test_after_a_restore_the_acting_server_keeps_its_node(name: str, method: str) -> None:
    nodes, api = {"1": Node("1", "a", ""), "2": Node("2", "b", "")}, Mock()
    metadata = {"name": name, "annotations": {MEMBER: "old"}, "resourceVersion": "1"}
    item, plan = {"metadata": metadata, "spec": {}}, Mock(serving=lambda _: [])
    Chores(Mock())._sync_node(api, item, View(nodes["1"], nodes), plan)
    [call] = api.call.call_args_list
    assert call.args[0] == method
    assert method == "DELETE" or call.args[2]["metadata"]["annotations"] == {MEMBER: "1"}
