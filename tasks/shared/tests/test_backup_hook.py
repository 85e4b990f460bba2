import json
from types import SimpleNamespace

import pytest

from ..controller import hooks
from ..controller.view import Volume
from .views import A, at, make_view


@pytest.mark.parametrize(("states", "source"), [("up up", "/usr"), ("up down", None)])
def test_a_file_that_is_being_written_does_not_move_the_backup_to_the_mount(
    monkeypatch, capsys, states, source
):
    local = SimpleNamespace(bricks={at(1)[0]: "/usr"})
    state = SimpleNamespace(is_server=True, volume=Volume(A, 1, tuple(at(1, 2))), local=local)
    answers = iter([False, False, True])
    monkeypatch.setattr(hooks, "current_view", lambda: make_view(states, {}))
    monkeypatch.setattr(hooks, "read_state", lambda _: state)
    monkeypatch.setattr(hooks.units, "answers", lambda: True)
    monkeypatch.setattr(hooks.gluster, "is_healed", lambda _: next(answers))
    monkeypatch.setattr(hooks.time, "sleep", lambda _: None)
    hooks.backup("source")
    assert json.loads(capsys.readouterr().out).get("source") == source
