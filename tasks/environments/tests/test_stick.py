"""The packed files of the installer stick."""

import json
from contextlib import nullcontext

import pytest

from ..controller import backup, cluster, stick
from ..controller.common import PLATFORM, sha256_of
from ..controller.packed import MAGIC, TRAILER_BYTES
from ..controller.report import Reports

A, B, IMAGE = "a" * 10, "b" * 10, "c" * 64


@pytest.fixture
def pack(tmp_path, monkeypatch):
    monkeypatch.setattr(stick, "PACKED", tmp_path)
    monkeypatch.setattr(stick, "RECORD", tmp_path / "record")
    monkeypatch.setattr(stick, "RECOVERED", tmp_path / "recovered")
    monkeypatch.setattr(cluster, "RECIPES", tmp_path)
    monkeypatch.setattr(stick.agent, "add_artifact", sha256_of)

    def write(name, version, platform=PLATFORM):
        about = json.dumps({"name": name, "version": version, "platform": platform})
        file = tmp_path / f"{name}.env"
        file.write_bytes(b"hsqs" + (MAGIC + about).encode().ljust(TRAILER_BYTES))
        return file

    return write


def step(peer=None, **wanted):
    given = {"node": "n1", "artifacts": "/none", "variables": {}, "environments": {}} | wanted
    seen = cluster.Cluster(given, {"n2": peer} if peer else {}, Reports())
    return stick.add_to(seen), {name: each[0].id for name, each in seen.environments.items()}


def test_a_roles_file_is_taken_once_the_role_asks_for_that_very_recipe(pack, tmp_path):
    recipe = tmp_path / "hub.json"
    recipe.write_text("{}")
    version = sha256_of(recipe)[:10]
    stale = pack("role.hub", A)
    assert step()[0] == {} and stale.exists()
    image = sha256_of(file := pack("role.hub", version))
    assert step()[0] == step()[0] == {f"role.hub/{version}": image}
    assert not file.exists()


def test_a_sites_file_is_offered_until_the_configuration_replaces_or_removes_it(pack):
    pack("science", A)
    assert step()[1] == step(removed_from_stick={"science": B})[1] == {"science": A}
    assert step(environments={"science": [{"version": B}]}) == ({}, {"science": B})
    pack("science", A)
    assert step(removed_from_stick={"science": A}) == ({}, {})


def test_other_nodes_learn_of_it_and_ignore_wrong_names(pack):
    entry = {"state": "mounted", "image": 0, "stick": True}
    versions = dict.fromkeys([f"science/{A}", f"../x/{A}", f"role.hub/{A}"], entry)
    peer = {"versions": versions | {f"other/{A}": {"image": 0}}, "artifacts": [IMAGE]}
    assert step(peer | {"platform": "linux-riscv64"}) == ({}, {})
    assert step(peer | {"platform": PLATFORM}) == ({f"science/{A}": IMAGE}, {"science": A})


def test_a_node_from_a_later_stick_takes_the_clusters_version(pack) -> None:
    entry = {"state": "mounted", "image": 0, "stick": True}
    peer = {"platform": PLATFORM, "versions": {f"science/{B}": entry}, "artifacts": [IMAGE]}
    pack("science", A)
    given = {"node": "n1", "artifacts": "/none", "variables": {}, "environments": {}}
    seen = cluster.Cluster(given, {"n2": peer, "n3": peer}, Reports())
    assert stick.add_to(seen) == {f"science/{B}": IMAGE}


def test_a_damaged_file_and_one_for_another_processor_are_left_alone(pack):
    pack("science", A, "linux-riscv64")
    pack("other", A).write_bytes(b"hsqs\xff")
    assert step() == ({}, {})


def test_a_data_set_fits_every_processor(pack):
    pack("DATA-digits", A, "any")
    assert step()[1] == {"DATA-digits": A}


def test_a_sites_file_is_offered_again_after_a_recovery(pack, tmp_path, monkeypatch):
    (state := tmp_path / "state").mkdir()
    monkeypatch.setattr(backup, "STATE", state)
    monkeypatch.setattr(backup, "RESTORED", tmp_path / "restored")
    monkeypatch.setattr(backup.own, "stored_records", lambda: nullcontext({}))
    pack("science", A)
    images, offered = step()
    (state / "installed.json").write_text(json.dumps({"images": images}))
    assert backup.hook("save", tmp_path / "backup") == 0
    # A new machine, which has not come from that stick.
    stick.RECORD.unlink()
    assert backup.hook("load", tmp_path / "backup") == 0
    assert step() == step() == (images, offered)
    assert step(removed_from_stick={"science": A}) == step() == ({}, {})
