import os
from pathlib import Path

from ..controller.namesakes import swap_home


def test_a_home_is_set_aside_only_for_a_namesake_and_returns_with_its_owner(tmp_path: Path) -> None:
    home, first, second = tmp_path / "tom", os.getuid(), os.getuid() + 1
    home.mkdir()
    (home / "diary").touch()
    steps: list[tuple[int, list[int], str]] = [
        (second, [], "tom"),
        (second, [first], f"tom@{first}"),
        (first, [second], "tom"),
    ]
    for uid, former, folder in steps:
        swap_home(home, uid, former)
        swap_home(home, uid, former)
        assert list(tmp_path.glob("*/diary")) == [tmp_path / folder / "diary"]
