"""Homes that are not there yet are progress at first, and a failure once nothing happens."""

import os
from dataclasses import replace
from pathlib import Path

import pytest
from cluster_os.system import Waiting

from ..controller import report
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
    with pytest.raises(Waiting, match="making the homes"):
        report.why_not_ready(view)
    os.utime(tmp_path / changed, (0, 0))
    # A unit that keeps crashing writes this at each start.
    (tmp_path / "DELAYS").write_text("{}")
    assert "see: journalctl" in report.why_not_ready(view)
