from pathlib import Path

from ..controller.home_files import TOOL_KEYS, entries, place, stage


def test_homes_merge_by_top_level_entries_and_keep_every_file_and_key(tmp_path: Path) -> None:
    home = tmp_path / "home"
    home.mkdir()
    for node in "ab":
        local = tmp_path / node
        files = {".ssh/authorized_keys": f"key {node}", "work/notes": node, "same/file": "same"}
        for name, text in files.items():
            (local / name).parent.mkdir(parents=True)
            (local / name).write_text(text)
        (local / "- link").symlink_to(f"/nowhere/{node}")
        stage(local, home, node, 0)
        place(home, node)
        place(home, node)
    assert {
        str(path.relative_to(home)): str(path.readlink()) if path.is_symlink() else path.read_text()
        for path in home.rglob("*")
        if not path.is_dir() and path.name != "lock"
    } == {
        "- link": "/nowhere/a",
        ".ssh/authorized_keys": "key a\nkey b\n",
        "from-b/- link": "/nowhere/b",
        "from-b/.ssh/authorized_keys": "key b",
        "from-b/work/notes": "b",
        "same/file": "same",
        "work/notes": "a",
    }


def test_the_keys_that_a_login_makes_are_no_reason_to_copy_a_home(tmp_path):
    for name in TOOL_KEYS:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    assert entries(tmp_path, 0) == []
    (tmp_path / ".config/own").touch()
    assert entries(tmp_path, 0) == [tmp_path / ".config"]
