"""The order, batches and retries of new homes. The lab tests cover what is done to a home."""

import errno
import os
import threading

import pytest

from ..controller import homes, mover
from ..controller.system import read_object
from .views import make_view


@pytest.fixture
def view(monkeypatch, tmp_path):
    users = {f"s{at}": 30_000 + at for at in range(2 * mover.BATCH)}
    (tmp_path / "accounts").mkdir()
    for name in users:
        (tmp_path / "accounts" / name).touch()
    lines = [f"{k}:x:{v}:{v}::/shared/home/{k}:/bin/sh\n" for k, v in users.items()]
    (tmp_path / "passwd").write_text("".join(lines))
    monkeypatch.setattr("tasks.shared.controller.homes.ACCOUNTS", tmp_path / "accounts")
    monkeypatch.setattr("tasks.shared.controller.homes.PASSWD", tmp_path / "passwd")
    monkeypatch.setattr("tasks.shared.controller.homes.read_settings", dict)
    for name in ("RECORDS", "DELAYS"):
        for module in (homes, mover):
            monkeypatch.setattr(module, name, tmp_path / name)
    monkeypatch.setattr(homes, "MADE", tmp_path / "made")
    monkeypatch.setattr("tasks.shared.controller.mover.swap_home", lambda *_: None)
    return make_view("up", {}, users=users)


def test_a_class_gets_its_homes_several_at_a_time_and_is_recorded_in_batches(view, monkeypatch):
    together, writes = threading.Barrier(mover.AT_ONCE, timeout=60), []
    write = homes.write_json
    monkeypatch.setattr("tasks.shared.controller.homes.make_home", lambda *_: together.wait())
    monkeypatch.setattr(
        "tasks.shared.controller.homes.write_json", lambda *args: writes.append(write(*args))
    )
    mover.Mover("n1").visit(view, "volume", homes.due(view.users, "volume"))
    assert homes.due(view.users, "volume") == []
    assert len(writes) == 2


def test_a_home_that_fails_while_the_volume_heals_is_soon_tried_again(view, monkeypatch):
    now, tries = [0], []

    def make_home(account, _):
        if account.pw_name == "s0":
            tries.append(now[0])
            if now[0] < 10:
                raise OSError(errno.ENOTCONN, os.strerror(errno.ENOTCONN))

    monkeypatch.setattr("tasks.shared.controller.homes.make_home", make_home)
    monkeypatch.setattr("time.monotonic", lambda: now[0])
    own, delays = mover.Mover("n1"), []
    for now[0] in range(0, 20, 2):
        own.visit(view, "volume", homes.due(view.users, "volume"))
        delays.append(list(read_object(homes.DELAYS)))
    assert tries == [0, 2, 6, 14]
    assert (delays[0], delays[1], delays[-1]) == ([], ["s0"], [])
