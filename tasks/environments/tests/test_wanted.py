"""Where the list of environments comes from. A missing list never counts as an empty one."""

import json

import pytest
from cluster_os.system import Waiting
from cluster_os.view import Node, View

from ..controller import wanted

ME = Node("a", "pc1", "10.1.0.1")


def listed(followed):
    return wanted.read(View(ME, {"a": ME}, followed=followed))["environments"]


def test_the_list_survives_an_upgrade_a_restart_and_a_template(tmp_path, monkeypatch):
    for name in ("SETTINGS", "EARLIER", "FOLLOWED"):
        monkeypatch.setattr(wanted, name, tmp_path / name)
    wanted.EARLIER.write_text(json.dumps({"environments": {"old": []}}))
    assert listed(None) == {"old": []}
    wanted.SETTINGS.write_text(json.dumps({"environments": None}))
    with pytest.raises(Waiting):
        listed(None)
    assert listed({"environments": None}) is None
    assert listed({"environments": {"new": []}}) == {"new": []}
    assert listed(None) == wanted.read()["environments"] == {"new": []}
    wanted.SETTINGS.write_text(json.dumps({"environments": {"rendered": []}}))
    assert listed({}) == {"rendered": []}
