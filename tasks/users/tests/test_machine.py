from dataclasses import replace

import pytest

from ..controller import machine
from ..controller.accounts import Account
from ..controller.store import Store

FIRST, OWN, RESET = ("$y$" + letter * 30 for letter in "abc")
ANN = Account("ann", 2000, FIRST)


@pytest.fixture(autouse=True)
def shadow(monkeypatch, tmp_path):
    hashes = {"ann": "!"}
    monkeypatch.setattr(machine, "APPLIED", tmp_path / "applied")
    monkeypatch.setattr(machine, "shadow_hashes", hashes.copy)
    monkeypatch.setattr(machine, "run", lambda *_, stdin: hashes.update([stdin.strip().split(":")]))
    return hashes


def test_a_password_from_passwd_stays_until_the_operator_resets_it(shadow, tmp_path):
    store = Store(tmp_path / "store")
    machine.sync_passwords([ANN], store)
    assert (shadow["ann"], store.records) == (FIRST, {})
    shadow["ann"] = OWN
    machine.sync_passwords([ANN], store)
    assert shadow["ann"] == store.records[ANN.key].hash == OWN
    machine.sync_passwords([replace(ANN, password=RESET)], store)
    assert shadow["ann"] == RESET


def test_a_failed_write_does_not_bring_the_old_password_back(shadow, tmp_path, monkeypatch):
    def fail(*_, **__):
        raise OSError

    store = Store(tmp_path / "store")
    machine.sync_passwords([ANN], store)
    store.set(ANN.key, OWN)
    with monkeypatch.context() as locked, pytest.raises(OSError):
        locked.setattr(machine, "run", fail)
        machine.sync_passwords([ANN], store)
    machine.sync_passwords([ANN], store)
    assert shadow["ann"] == OWN


def test_sessions_end_once_for_expired_and_removed_users_only(monkeypatch, tmp_path):
    calls, bob, cy = [], Account("bob", 2001), Account("cy", 2002)
    monkeypatch.setattr(machine, "ACTIVE", tmp_path / "active")
    monkeypatch.setattr(machine, "succeeds", lambda *argv: calls.append(argv))
    machine.end_sessions([ANN, bob, cy])
    for _ in range(2):
        machine.end_sessions([ANN, replace(bob, expires="2020-01-01")])
    assert sorted(argv[-1] for argv in calls if argv[0] == "loginctl") == ["2001", "2002"]
