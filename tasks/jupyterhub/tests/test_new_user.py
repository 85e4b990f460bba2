"""What the acting server's controller asks of Kubernetes when the users change."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from ..controller import deploy, service

ELSEWHERE = (
    "current_users write_accounts write_shares check_settings for_pages write_file add_cluster"
    " set_open_ports Renewal WebPorts"
)


@pytest.fixture
def settings(monkeypatch):
    settings = {"hub": {}, "homes": "/home", "port": 1, "has_http": True, "users": {"ada": 2000}}
    for name in ELSEWHERE.split():
        monkeypatch.setattr(service, name, Mock(return_value=Mock(successes=0)))
    monkeypatch.setattr(service, "for_pages", lambda *_: [])
    monkeypatch.setattr(service, "wanted_ports", lambda _: [])
    monkeypatch.setattr(service, "is_upgrading", lambda _: False)
    monkeypatch.setattr(service, "is_answering", lambda _: True)
    monkeypatch.setattr(service, "read_json", lambda _: dict(settings))
    monkeypatch.setattr(service, "read_settings", lambda: dict(settings))
    monkeypatch.setattr(service, "deploy", Mock(return_value={}))
    monkeypatch.setattr(service.Hub, "has_rolled_out", lambda *_: True)
    monkeypatch.setattr(deploy, "apply", Mock())
    return settings


def test_a_new_user_changes_only_the_policy_for_pods(settings):
    local = {"kubernetes": {"acts_for": "all"}}
    view, hub = SimpleNamespace(local=local, environment=str, revision=1), service.Hub()
    hub.reconcile(view)
    settings["users"] = {"ada": 2000, "bea": 2001}
    hub.reconcile(view)
    hub.reconcile(view)
    assert service.deploy.call_count == 1
    [applied] = deploy.apply.call_args_list
    assert "runAsUser in [2000, 2001] " in applied.args[0]
    settings["port"] = 2
    hub.reconcile(view)
    assert service.deploy.call_count == 2
