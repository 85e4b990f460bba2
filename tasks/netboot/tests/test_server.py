import hashlib
import os
import threading
from base64 import b64encode
from urllib.error import HTTPError
from urllib.request import ProxyHandler, build_opener

import pytest
from cluster_os.system import Failure

from ..controller import files, serve
from ..controller.machines import Room, fingerprint_of
from ..controller.web import Web

KEY = b64encode(bytes.fromhex("302a300506032b656e032100") + bytes(range(32))).decode()
NAME = fingerprint_of(KEY)


def report(state="waiting", key=KEY, mac="52:54:00:00:00:01", model="PC"):
    return f"{key}\n{state}\n{mac}\n{model}\n/dev/sda: blank (1 MiB)\n"


def test_a_machine_gets_its_sealed_seed_only_once_it_is_accepted(tmp_path):
    room = Room(tmp_path)
    assert room.report(report(), "10.0.0.5") == ""
    assert [each["state"] for each in room.listed()] == ["waiting"]
    room.accept(NAME, "sealed")
    assert [each["state"] for each in room.listed()] == ["accepted"]
    assert room.report(report(), "10.0.0.5") == "sealed"
    assert not room.ignored.exists()
    for state, busy in [("asking", [NAME]), ("installing", [NAME]), ("installed", [])]:
        room.report(report(state), "10.0.0.5")
        assert room.busy() == busy
    assert (room.ignored / NAME).read_text() == "52:54:00:00:00:01,ignore\n"


@pytest.mark.parametrize(
    "text", ["", report("root"), report(key="../x"), report(mac="52:54:00:00:00:01,10.0.0.9")]
)
def test_a_bad_report_is_refused(tmp_path, text):
    with pytest.raises(Failure):
        Room(tmp_path).report(text, "10.0.0.5")
    assert not list(tmp_path.iterdir())


def test_a_machine_is_listed_as_plain_text_while_it_reports(tmp_path):
    room = Room(tmp_path)
    room.report(report(model="\x1b[2Jpc"), "10.0.0.5")
    with pytest.raises(Failure, match="another machine"):
        room.report(report("skipped"), "10.0.0.6")
    assert [each["model"] for each in room.listed()] == ["?[2Jpc"]
    os.utime(room.machines / NAME, (0, 0))
    assert room.listed() == []


def test_a_machine_is_listed_with_the_address_that_serves_it(tmp_path, monkeypatch):
    monkeypatch.setattr(serve, "running_folder", lambda: tmp_path)
    monkeypatch.setattr(serve, "STARTED", tmp_path / "started")
    serve.STARTED.write_text("10.0.0.1")
    Room(tmp_path).report(report(), "10.0.0.5")
    assert [(e["address"], e["server"]) for e in serve.listed()] == [("10.0.0.5", "10.0.0.1")]


def test_only_whole_files_of_the_last_image_are_kept(tmp_path):
    for name in ("good", "damaged", "old"):
        (tmp_path / name).write_text(name)
    wanted = {"sha256": hashlib.sha256(b"good").hexdigest(), "bytes": 4}
    assert files.missing({"good": wanted, "damaged": wanted}, tmp_path) == ["damaged"]
    assert sorted(path.name for path in tmp_path.iterdir()) == ["good", "packed"]


def test_the_web_server_gives_out_the_image_and_no_other_file(tmp_path):
    (tmp_path / "packed").mkdir()
    for name in ("node.img.zst", "packed/a.env", "other"):
        (tmp_path / name).write_text(name)
    with Web(("127.0.0.1", 0), Room(tmp_path / "run"), tmp_path) as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()

        def get(path, data=None):
            url = f"http://127.0.0.1:{web.server_address[1]}/v1/{path}"
            return build_opener(ProxyHandler({})).open(url, data).read().decode()

        assert get("files/") == "packed/a.env\n"
        assert get("files/node.img.zst") == "node.img.zst"
        assert get("machines", report().encode()) == ""
        for path in ("files/other", "files/packed/../other"):
            with pytest.raises(HTTPError, match="404"):
                get(path)
        web.shutdown()
