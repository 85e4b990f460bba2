"""The name's host key, and the nodes that may hold the address."""

from pathlib import Path

import pytest
from cluster_os.system import Failure, run, write_file
from cluster_os.view import Node, View

from ..controller.common import require_free
from ..controller.service import serving_nodes
from ..controller.ssh import host_key

A, B, C = (Node(name, name, "", lan_address=f"10.0.0.{at}") for at, name in enumerate("abc", 1))


def test_openssh_signs_with_the_key_that_follows_from_the_secret(tmp_path: Path) -> None:
    key, fingerprint = host_key("secret")
    write_file(file := tmp_path / "key", key)
    signature = run("ssh-keygen", "-Y", "sign", "-n", "test", "-f", file, stdin="text")
    write_file(signed := tmp_path / "signature", signature)
    check = ("ssh-keygen", "-Y", "check-novalidate", "-n", "test", "-s", signed)
    assert fingerprint in run(*check, stdin="text")
    assert host_key("secret") == (key, fingerprint)
    assert host_key("after a revocation")[1] != fingerprint


def test_only_nodes_of_kubernetes_serve_while_one_is_up() -> None:
    roles = {"b": {"node_roles": ["k8s-node"]}, "c": {"node_roles": ["k8s-node", "k8s-server"]}}
    nodes = {"a": A, "b": B, "c": C}
    assert serving_nodes(View(A, nodes, published={"kubernetes": roles})) == [C, B]
    assert serving_nodes(View(A, nodes)) == [A, B, C]


def test_the_address_of_a_node_is_refused_while_that_is_up() -> None:
    with pytest.raises(Failure, match="lan_address is a node's address"):
        require_free(View(A, {"a": A, "b": B}), "10.0.0.2")
    require_free(View(A, {"b": Node("b", "b", "", "down", lan_address="10.0.0.2")}), "10.0.0.2")
