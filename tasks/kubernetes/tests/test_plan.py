from dataclasses import asdict, replace
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from cluster_os.system import Waiting
from cluster_os.view import Change, Node, Servers, View

from ..controller.plan import Plan, current_plan, is_safe, parse_plan
from ..controller.service import STARTUP_GRACE_S, Service

ID = "0" * 16
PLAN = Plan(ID, "upstream", 3, 0, ("c", "a", "b"), True)


def view_with(servers=None, published=None):
    node = Node("a", "a", "", values={"plan": published and asdict(published)})
    return View(node, {"a": node}, servers=servers)


def test_a_stored_plan_is_offered_for_adoption_and_comes_back_unchanged():
    assert current_plan(view_with(), PLAN, "k3s") == PLAN
    adopted = Servers(**PLAN.as_server_set(), serving=[])
    assert current_plan(view_with(adopted), PLAN, "k3s") == PLAN


def test_the_agents_set_wins_a_tie_and_a_recovery_outranks_it():
    view = view_with(Servers(ID, 0, 3, True, ["a", "b"], []))
    assert current_plan(view, PLAN, "upstream").servers == ("a", "b")
    recovered = replace(PLAN, epoch=1, serial=0, servers=("c",))
    assert current_plan(view, recovered, "upstream") == recovered


def test_the_distribution_is_the_configured_one_only_until_the_cluster_is_founded():
    first = replace(PLAN, serial=0, founded=False)
    for founded, expected in [(False, "k3s"), (True, "upstream")]:
        view = view_with(Servers(ID, 0, 0, founded, ["a"], []), first)
        assert current_plan(view, None, "k3s").distribution == expected


@pytest.mark.parametrize("wrong", [{"cluster": "../x"}, {"serial": "1"}, {"servers": []}])
def test_a_plan_of_the_wrong_shape_is_ignored(wrong):
    assert parse_plan(asdict(PLAN) | wrong) is None


@pytest.mark.parametrize(
    "members, serving, kind, expected",
    [
        ("abc", "bc", "leave", True),
        ("abc", "c", "leave", False),
        ("abc", "ab", "leave", False),
        ("ab", "ab", "leave", True),
        ("abcde", "cde", "leave", True),
        ("bc", "bc", "join", True),
        ("abc", "ab", "restart", False),
    ],
)
def test_no_change_of_node_a_costs_the_quorum(members, serving, kind, expected):
    servers = Servers(ID, 0, 1, True, list(members), list(serving), change=Change("", kind, "a"))
    assert is_safe(servers) == expected


def test_the_other_servers_name_one_that_has_returned_and_is_starting():
    nodes = {name: Node(name, name, "", values={"serving": f"{ID}/0"}) for name in "ab"}
    view = View(nodes["a"], nodes | {"c": Node("c", "c", "")})
    service = SimpleNamespace(name="upstream", member=SimpleNamespace(is_server=True))
    with pytest.raises(Waiting, match="waiting for the API server of c$"):
        Service.check_converged(service, view, PLAN, {"distribution": "upstream"}, False)


def test_a_node_has_time_to_become_ready_in_the_pass_in_which_it_joins(monkeypatch):
    settings = dict.fromkeys(["distribution", "left_out", "reserved_cpus", "reserved_mb"], "")
    monkeypatch.setattr(f"{Service.__module__}.read_settings", lambda: settings)
    for name in ("write_node_names", "write_file", "share"):
        monkeypatch.setattr(f"{Service.__module__}.{name}", MagicMock())
    monkeypatch.setattr(Plan, "save", MagicMock())
    service = MagicMock(grace_s=0, plan=PLAN)
    service.name, service.distribution.install.return_value = "upstream", ""
    service.check.side_effect = Waiting("checked")
    with pytest.raises(Waiting, match="checked"):
        Service.step(service, view_with())
    assert service.grace_s == STARTUP_GRACE_S
