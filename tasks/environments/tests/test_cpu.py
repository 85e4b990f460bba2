import json
import os
from pathlib import Path

import pytest
from cluster_os.view import Node, View

from ..controller import cpu


@pytest.fixture(autouse=True)
def on_x86(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cpu, "PLATFORM", "linux-64")
    monkeypatch.setattr(cpu, "OF_CLUSTER", tmp_path / "archspec")


@pytest.mark.parametrize(
    ("state", "platform", "level", "lowest"),
    [
        ("up", "linux-64", 3, 3),
        ("down", "linux-64", 1, 1),
        ("up", "linux-64", 0, 2),
        ("down", "linux-64", 0, 4),
        ("up", "linux-aarch64", 0, 4),
        ("up", None, 1, 4),
    ],
)
def test_the_lowest_node_with_the_role_decides(
    state: str, platform: str | None, level: int, lowest: int
) -> None:
    me = Node("a", "a", "", cpu_level=4)
    other = Node("b", "b", "", state, {"platform": platform}, cpu_level=level)
    assert cpu.lowest(View(me, {"a": me, "b": other})) == lowest


def test_the_flag_comes_first_and_a_service_stays_portable() -> None:
    assert cpu.for_build({}) == 2
    cpu.OF_CLUSTER.write_text("x86_64_v3\n")
    recipes = [{}, {"cpu_level": 4}, {"cpu_level": [9]}, {"portable": True}]
    assert [cpu.for_build(recipe) for recipe in recipes] == [3, 4, 3, 2]


@pytest.mark.parametrize("level", [1, 3])
def test_a_lock_from_a_newer_machine_needs_only_what_its_packages_do(
    tmp_path: Path, level: int
) -> None:
    folder = tmp_path / "conda-meta"
    folder.mkdir()
    marker = {"name": cpu.MARKER, "version": "4", "fn": f"{cpu.MARKER}-4-3_icelake.conda"}
    (folder / f"{cpu.MARKER}-4-3_icelake.json").write_text(json.dumps(marker))
    (folder / "a-1-0.json").write_text(json.dumps({"depends": [f"{cpu.MARKER} >={level}"]}))
    assert cpu.inspect(tmp_path).level == level


def test_only_a_plain_file_is_read_as_the_lock(tmp_path: Path) -> None:
    lock = tmp_path / ".cluster-os/lock.txt"
    lock.parent.mkdir()
    lock.write_text("@EXPLICIT\n# cpu-level: 3\n# note: old\n")
    assert cpu.inspect(tmp_path) == (3, "old")
    lock.symlink_to(lock.rename(tmp_path / "other"))
    assert cpu.inspect(tmp_path) == (1, "")
    lock.unlink()
    os.mkfifo(lock)
    assert cpu.inspect(tmp_path) == (1, "")


@pytest.mark.parametrize(
    ("line", "level"),
    [("c/numpy-2.3.5-0.conda", 1), ("c/numpy-2.10.0-0.conda", 2), ("# pip numpy==2.4.0", 2)],
)
def test_a_new_numpy_needs_level_2(tmp_path: Path, line: str, level: int) -> None:
    (tmp_path / ".cluster-os").mkdir()
    (tmp_path / ".cluster-os/lock.txt").write_text(line)
    assert cpu.inspect(tmp_path).level == level
