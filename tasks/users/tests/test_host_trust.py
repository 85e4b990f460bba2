import pytest
from cluster_os.view import Node

from ..controller import host_trust

KEY = "ssh-ed25519 " + "A" * 68


@pytest.fixture
def ssh(tmp_path, monkeypatch):
    monkeypatch.setattr(host_trust, "SSH", tmp_path)
    (tmp_path / "ssh_host_ed25519_key.pub").write_text(f"{KEY} root@somewhere\n")
    return tmp_path


def node(number, **values):
    return Node("id", f"n{number}", f"10.1.0.{number}", values=host_trust.published(False) | values)


def lines(path):
    return [line for line in path.read_text().splitlines() if not line.startswith("#")]


def test_the_sites_lines_stay_and_a_departed_node_goes(ssh):
    (ssh / "ssh_known_hosts").write_text("git.example key")
    host_trust.trust([node(1), node(2)])
    host_trust.trust([node(1)])
    assert lines(ssh / "ssh_known_hosts") == ["git.example key", f"n1,10.1.0.1 {KEY}"]
    assert lines(ssh / "shosts.equiv") == ["10.1.0.1"]


def test_a_node_with_a_clash_is_known_but_vouches_for_nobody(ssh):
    host_trust.trust([node(1, **host_trust.published(True))])
    assert len(lines(ssh / "ssh_known_hosts")) == 1
    assert lines(ssh / "shosts.equiv") == []


def test_a_published_key_cannot_add_lines(ssh):
    host_trust.trust([node(1, host_key=f"{KEY}\n* {KEY}"), node(2, host_key=None)])
    assert lines(ssh / "ssh_known_hosts") == []
