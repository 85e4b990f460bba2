"""The users and the cluster's address, from the playbook's file and the view."""

import json
from dataclasses import replace
from pathlib import Path

import pytest
from cluster_os.view import Node, View

from ..controller import configuration
from ..controller.service import Apps

ME = Node("a", "node1", "10.0.0.1", lan_address="192.168.1.1")
ADA = {"name": "ada", "uid": 2001, "groups": [{"name": "kube"}], "expires": "2030-01-01"}
BOB = {"name": "bob", "uid": 2002, "groups": [{"name": "class"}]}
VIEW = View(ME, {"a": ME}, users=[ADA, BOB])
EARLIER = {"lan_address": "192.168.1.200", "users": [{"name": "eve", "uid": 2003}]}


@pytest.fixture(autouse=True)
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(configuration, "CONFIGURED", tmp_path / "configured.json")
    monkeypatch.setattr(configuration, "APPLIED", tmp_path / "settings.json")
    configured = {"group": "kube", "lan_address": "192.168.1.240", "deleted_volume_days": 7}
    configuration.CONFIGURED.write_text(json.dumps(configured))


def with_newcomer(state: str) -> View:
    node = Node("b", "node2", "10.0.0.2", state, lan_address="192.168.1.240")
    return replace(VIEW, nodes={"a": ME, "b": node})


def test_the_members_of_the_group_are_stored_and_outlast_a_view_without_users() -> None:
    Apps().status(VIEW)
    users = [{"name": "ada", "uid": 2001, "expires": "2030-01-01"}]
    wanted = {"lan_address": "192.168.1.240", "deleted_volume_days": 7, "users": users}
    assert configuration.current(replace(VIEW, users=None)) == wanted


def test_a_pause_keeps_the_users() -> None:
    configuration.store(EARLIER)
    assert configuration.current(replace(VIEW, paused=True)) == EARLIER


def test_a_new_node_waits_for_the_users() -> None:
    status = Apps().status(replace(VIEW, users=None))
    assert (status["state"], status["message"]) == ("working", "waiting for the users")
    assert not configuration.APPLIED.exists()


def test_the_address_of_a_node_that_is_up_is_not_applied() -> None:
    configuration.store(EARLIER)
    assert configuration.current(with_newcomer("up"))["lan_address"] == "192.168.1.200"
    assert configuration.current(with_newcomer("down"))["lan_address"] == "192.168.1.240"
