import pytest
from cluster_os.system import Failure

from ..controller import hooks


def test_a_needed_server_refuses_maintenance_but_may_leave_once_healed(monkeypatch, capsys):
    monkeypatch.setattr(hooks, "is_needed", lambda: True)
    monkeypatch.setattr(hooks, "await_healed", lambda: print("healed"))
    with pytest.raises(Failure, match="would stop"):
        hooks.maintenance("check", "node")
    hooks.maintenance("unknown", "node")
    hooks.maintenance("leave", "node")
    assert capsys.readouterr().out.startswith("healed\n/shared stops without this node")
