from dataclasses import replace

from ..controller.decide import applicants, is_founder
from ..controller.view import View, view_of
from .views import SETTINGS, SPARE, agent_view, at, server


def with_tiers(tiers: list[int], published: dict) -> View:
    view = agent_view("up " * len(tiers), published)
    for key, tier in zip(view.nodes, tiers, strict=True):
        view.nodes[key] = replace(view.nodes[key], tier=tier)
    return view_of(SETTINGS, view)


def test_a_laptop_leaves_the_founding_to_a_wired_machine() -> None:
    assert not is_founder(with_tiers([30, 0], {1: SPARE, 2: SPARE}))
    assert is_founder(with_tiers([30, 30], {1: SPARE, 2: SPARE}))


def test_a_copy_goes_by_cable_then_disk_then_memory() -> None:
    spares = {n: SPARE | {"disk_mib": mib} for n, mib in enumerate([900, 100, 100, 500], 2)}
    view = with_tiers([0, 20, 1, 0, 2], {1: server(1), **spares})
    assert applicants(view, view.report(view.address).volume) == at(5, 4, 3, 2)
