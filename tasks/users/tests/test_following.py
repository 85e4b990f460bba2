"""When the controller compares the list with the machine."""

import os
from dataclasses import replace
from unittest.mock import Mock

from cluster_os.view import Node, View

from ..controller import following, survey, sync

ME = Node("a", "pc1", "10.1.0.1")
VIEW = View(ME, {"a": ME}, users=[{"name": "ann", "uid": 2000}])


def test_after_a_change_drift_or_a_failure_and_not_at_each_view(tmp_path, monkeypatch):
    for name in ("passwd", "group", "settings"):
        (tmp_path / name).write_text("{}")
    monkeypatch.setattr(survey, "ETC", tmp_path)
    monkeypatch.setattr(following, "SETTINGS", tmp_path / "settings")
    monkeypatch.setattr(following, "APPLIED", tmp_path / "applied")
    monkeypatch.setattr(sync, "apply", apply := Mock(return_value=([], {})))
    monkeypatch.setattr("time.monotonic", clock := Mock(return_value=0))
    follower = following.Following(Mock(changes=lambda _: {}))

    def compares(view):
        apply.reset_mock()
        follower.apply(view)
        return apply.called

    assert [compares(VIEW), compares(replace(VIEW, maintenance=["b"]))] == [True, False]
    os.utime(tmp_path / "group", (0, 0))
    assert [compares(VIEW), compares(VIEW)] == [True, False]
    clock.return_value = following.CHECK_S
    assert [compares(VIEW), compares(replace(VIEW, users=[], paused=True))] == [True, False]
    apply.return_value = ["cannot remove ann"], {}
    assert [compares(replace(VIEW, users=[])) for _ in range(2)] == [True, True]
