"""What a recovery gives k3s. A script stands in for the program, and checks what k3s' source does."""

import hashlib
from pathlib import Path

import pytest
from cluster_os.system import Failure, Waiting, write_file
from cluster_os.view import Node

from ..controller import k3s

ONE = Node("id1", "node1", "10.77.0.1")
SETTINGS = {"reserved_cpus": 0, "reserved_mb": 256, "container": False}
PROGRAM = """#!/bin/sh
test -n "$K3S_TOKEN" || { echo 'server/token does not exist' >&2; exit 1; }
{ echo "$K3S_TOKEN"; cat "${3#*=}"; } >"$0.restored"
"""


@pytest.fixture(autouse=True)
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    paths = {"CONFIG": "config", "DATA": "data", "STATE": "state", "SERVER": "state/server"}
    for name, path in (paths | {"PROGRAM": "k3s"}).items():
        monkeypatch.setattr(k3s, name, tmp_path / path)
    monkeypatch.setattr(k3s, "systemctl", lambda *_: None)
    monkeypatch.setattr(k3s, "read_settings", lambda: SETTINGS)
    write_file(k3s.PROGRAM, PROGRAM, 0o755)


def snapshot_of(password: str, path: Path) -> Path:
    write_file(path, f"\0/bootstrap/{hashlib.sha256(password.encode()).hexdigest()[:12]}\0")
    return path


def found() -> dict[str, str]:
    for name in k3s.K3s.keys:
        (k3s.STATE / name).unlink(missing_ok=True)
    with pytest.raises(Waiting):
        k3s.K3s().found(ONE)
    return {name: (k3s.STATE / name).read_text() for name in k3s.K3s.keys}


@pytest.mark.parametrize("folder", ["elsewhere", "data/server/db/snapshots"])
def test_a_restore_gets_the_token_and_the_snapshot(tmp_path: Path, folder: str) -> None:
    write_file(k3s.SERVER / "token", "K10abc::server:old\n")
    write_file(tmp_path / folder / "snapshot", "objects")
    k3s.K3s().restore(ONE, tmp_path / folder / "snapshot")
    assert (tmp_path / "k3s.restored").read_text() == "old\nobjects"


def test_the_servers_token_brings_back_that_of_the_workers(tmp_path: Path) -> None:
    old, new = found(), found()
    assert len({*old.values(), *new.values()}) == 4
    snapshot = snapshot_of(old["server/token"], tmp_path / "snapshot")
    assert k3s.K3s().keys_for(snapshot_of(new["server/token"], tmp_path / "own"), None) is None
    write_file(tmp_path / "wrong", "wrong")
    for file in (None, tmp_path / "wrong"):
        with pytest.raises(Failure, match="nothing was changed.*--token FILE"):
            k3s.K3s().keys_for(snapshot, file)
    write_file(tmp_path / "token", f"K10def::server:{old['server/token']}\n")
    assert k3s.K3s().keys_for(snapshot, tmp_path / "token") == old


def test_a_cluster_of_an_earlier_release_needs_both_tokens(tmp_path: Path) -> None:
    found()
    snapshot = snapshot_of("first", tmp_path / "snapshot")
    write_file(tmp_path / "token", "first")
    with pytest.raises(Failure, match="nothing was changed.*agent-token"):
        k3s.K3s().keys_for(snapshot, tmp_path / "token")
    write_file(tmp_path / "agent-token", "second")
    keys = k3s.K3s().keys_for(snapshot, tmp_path / "token")
    assert keys == {"server/token": "first", "agent-token": "second"}
