"""Homes that are not there yet are progress at first, and a failure once nothing happens."""

import os
from dataclasses import replace
from pathlib import Path

import pytest
from cluster_os.system import Waiting

from ..controller import homes, report, units
from .views import make_view

SIGNS = ["USERS", "ACCOUNTS", "MOUNTED", "PREPARED", "group_folders.DONE", "RECORDS"]


@pytest.mark.parametrize("changed", SIGNS)
def test_new_work_is_progress_until_it_stalls(
    changed: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    for name in [*SIGNS, "DELAYS"]:
        monkeypatch.setattr(f"tasks.shared.controller.homes.{name}", tmp_path / name)
    for name in ("is_mounted", "answers"):
        monkeypatch.setattr(f"tasks.shared.controller.units.{name}", lambda: True)
    view = replace(make_view("up", {}), nfs="server:/export")
    (tmp_path / changed).write_text("{}")
    with pytest.raises(Waiting, match="making the"):
        report.why_not_ready(view)
    os.utime(tmp_path / changed, (0, 0))
    # A unit that keeps crashing writes this at each start.
    (tmp_path / "DELAYS").write_text("{}")
    assert "see: journalctl" in report.why_not_ready(view)
    # A step may take minutes on a busy cluster.
    monkeypatch.setattr(units, "invocation", lambda _: "running")
    monkeypatch.setattr(units, "run", lambda *_: "0\n")
    monkeypatch.setattr(homes, "due", lambda *_: ["ann", "bob"])
    with pytest.raises(Waiting, match="making the homes, 2 left"):
        report.why_not_ready(view)
    monkeypatch.setattr(units, "run", lambda *_: "3\n")
    assert "see: journalctl" in report.why_not_ready(view)


def test_a_slow_folder_is_no_failure_while_homes_get_finished(monkeypatch, tmp_path):
    monkeypatch.setattr(homes, "MADE", tmp_path / "made")
    monkeypatch.setattr(units, "is_mounted", lambda: True)
    monkeypatch.setattr(units, "answers", lambda: False)
    view = replace(make_view("up", {}), nfs="server:/export")
    homes.MADE.touch()
    with pytest.raises(Waiting, match="is slow"):
        report.why_not_ready(view)
    os.utime(homes.MADE, (0, 0))
    assert report.why_not_ready(view) == "/shared does not answer"
