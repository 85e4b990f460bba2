import os
import pwd
import threading
from dataclasses import replace

import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import machine, reset_work, resets, ways_in
from ..controller.accounts import Account
from ..controller.store import Store

ANN = Account("ann", 2000, "$6$" + "a" * 30)
INVITED = replace(ANN, password="", invitation="1:5:a")


class Machine:
    """The store and the ledger of one node."""

    def __init__(self, folder, account=ANN):
        self.folder, self.store = folder, Store(folder / "store")
        self.follow(account)

    def follow(self, account, groups=("a",)):
        """As after a restart of the controller."""
        self.account, self.ledger = account, resets.Ledger(self.folder / "ledger")
        self.ledger.follow([account], {"ann": list(groups)}, self.store)

    def work(self, is_turn=True):
        view = View(Node("1", "node1", ""), {})
        work = reset_work.ResetWork(self.ledger, self.store, threading.RLock(), list, lambda: view)
        work.step(self.account, self.ledger.due(self.account), is_turn)


@pytest.fixture
def done(monkeypatch, tmp_path):
    steps = []
    monkeypatch.setattr(machine, "KEYS", tmp_path)
    monkeypatch.setattr(machine, "end_logins", lambda _: steps.append("logins"))
    monkeypatch.setattr(ways_in, "set_keys_aside", lambda _, key: steps.append(f"keys{key}"))
    monkeypatch.setattr(ways_in, "stop_new_jobs", lambda *_: steps.append("jobs"))
    for name in ("has_slurm", "has_shared_home"):
        monkeypatch.setattr(ways_in, name, lambda *_: True)
    for name in ("wake", "succeeds"):
        monkeypatch.setattr(reset_work, name, lambda *_: None)
    return steps


def test_a_new_link_resets_once_and_a_node_that_returns_only_ends_its_logins(done, tmp_path):
    first, late = Machine(tmp_path / "first"), Machine(tmp_path / "late")
    (tmp_path / "ann").write_text(" of the hub\n")
    first.follow(INVITED)
    first.work(is_turn=False)
    assert done == ["logins"]
    first.work()
    first.follow(INVITED)
    assert done == ["logins", "keysof the hub", "logins", "jobs"]
    assert not first.ledger.due(INVITED)
    done.clear()
    late.store.merge({key: list(each) for key, each in first.store.records.items()})
    late.follow(INVITED)
    late.work()
    assert done == ["logins", "logins"]
    assert late.store.records == first.store.records


@pytest.mark.parametrize("before", [replace(ANN, password=""), INVITED])
def test_a_first_password_is_no_reset(done, tmp_path, before):
    node = Machine(tmp_path, before)
    node.follow(ANN)
    assert (done, node.store.records) == ([], {})


def test_a_second_link_still_resets_for_whoever_has_missed_the_first(done, tmp_path):
    node, again = Machine(tmp_path), replace(INVITED, invitation="1:5:b")
    node.follow(INVITED)
    node.follow(again)
    assert resets.reset_in(node.store, again) == (again.key, "full", "open")


def test_jobs_are_held_once_slurm_answers_and_keys_are_not_moved_again(done, tmp_path, monkeypatch):
    def fail(*_):
        raise Failure("no controller")

    node = Machine(tmp_path)
    resets.begin(node.store, ANN, "own")
    node.follow(ANN)
    with monkeypatch.context() as down, pytest.raises(Failure):
        down.setattr(ways_in, "stop_new_jobs", fail)
        node.work()
    node.follow(ANN)
    node.work()
    assert done == ["logins", "keys", "logins", "jobs"]


def test_the_end_of_a_reset_does_not_hide_a_later_one(tmp_path):
    store = Store(tmp_path / "store")
    resets.begin(store, ANN, "own")
    earlier = resets.reset_in(store, ANN)
    resets.begin(store, ANN, "full")
    resets.advance(store, ANN, earlier.id, "done")
    assert resets.reset_in(store, ANN)[1:] == ("full", "open")


def test_logins_end_for_a_lost_group_and_not_for_a_new_one(done, tmp_path):
    node = Machine(tmp_path)
    node.follow(ANN, ["a", "b"])
    assert done == []
    node.follow(ANN, ["b"])
    assert done == ["logins"]
    assert not node.ledger.due(ANN)


def test_each_line_of_a_scrontab_is_disabled_once():
    text = "#SCRON -t 1\n\n  @daily a\nX=1\n"
    assert ways_in.disabled(ways_in.disabled(text)) == (
        "#SCRON -t 1\n\n#DISABLED:   @daily a\n#DISABLED: X=1\n"
    )


@pytest.mark.skipif(os.getuid() != 0, reason="it sets a process' groups")
@pytest.mark.parametrize("is_link", [False, True])
def test_keys_are_set_aside_and_none_is_lost(tmp_path, monkeypatch, is_link):
    monkeypatch.setattr(pwd, "getpwnam", lambda _: pwd.struct_passwd([*"abcde", str(tmp_path), ""]))
    root, folder = Account("root", 0), tmp_path / ".ssh"
    ways_in.set_keys_aside(root, "")
    assert not folder.exists()
    folder.mkdir()
    (folder / ("../keys" if is_link else "authorized_keys")).write_text("own\n")
    if is_link:
        (folder / "authorized_keys").symlink_to("../keys")
    ways_in.set_keys_aside(root, "hub")
    assert [each.read_text() for each in sorted(folder.glob("*.set-aside-*"))] == ["own\n", "hub\n"]
    assert not os.path.lexists(folder / "authorized_keys")
