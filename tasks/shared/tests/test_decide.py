from typing import Any

import pytest

from ..controller.decide import (
    choose,
    has_quorum,
    known_volumes,
    needs_consent,
    next_change,
    reserve,
    rivals,
    wanted_spares,
)
from ..controller.gluster import Health
from ..controller.report import safety
from .views import SPARE, A, B, at, make_view, server

THREE = server(1, 2, 3)
OVERDUE = {"overdue": at(3)}
FOLLOWING = server(1) | {"follows": at(3)}


def change(states: str, published: dict[int, Any], group: str = "", healed: bool = True) -> str:
    view = make_view(states, published, group)
    found = next_change(view, known_volumes(view, [])[0], lambda: healed)
    return f"{found[0]} {view.names(found[1])}" if found else ""


def test_spares_are_added_up_to_three_copies() -> None:
    assert change("up up", {1: server(1), 2: SPARE}) == "add n2"
    assert not change("up up up up", {1: THREE, 4: SPARE})


def test_while_a_mount_follows_a_former_server_only_that_one_is_added() -> None:
    assert not change("up up up", {1: FOLLOWING, 2: SPARE})
    assert change("up up up", {1: FOLLOWING, 2: SPARE, 3: SPARE}) == "add n3"


def test_the_mount_of_a_node_that_is_down_delays_no_spare() -> None:
    down = {"volume": None, "follows": at(4)}
    assert change("up up down", {1: server(1), 2: SPARE, 3: down}) == "add n2"


def test_a_server_is_replaced_only_when_it_is_overdue_and_there_is_a_spare() -> None:
    assert not change("up up down up", {1: THREE, 4: SPARE})
    assert not change("up up down", {1: THREE | OVERDUE})
    assert change("up up down up", {1: THREE | OVERDUE, 4: SPARE}) == "remove n3"


def test_an_overdue_server_stays_while_another_has_no_whole_copy() -> None:
    assert not change("up up down up", {1: server(1, 2, 3, filling=at(2)) | OVERDUE, 4: SPARE})


def test_of_two_servers_only_the_second_is_given_up() -> None:
    assert not change("up down up", {1: server(2, 1) | {"overdue": at(2)}, 3: SPARE})
    assert change("up revoked", {1: server(1, 2)}) == "remove n2"


@pytest.mark.parametrize(
    ("states", "values"),
    [
        ("up revoked", server(2, 1)),
        ("up revoked up", server(2, 1, 3, filling=at(1))),
        ("up revoked revoked", THREE),
    ],
)
def test_what_may_be_the_only_whole_copy_is_given_up_only_with_consent(states, values):
    view = make_view(states, {1: values}, accept_loss="loss-00000000")
    [volume] = known_volumes(view, [])
    assert next_change(view, volume, lambda: True) is None
    view = make_view(states, {1: values}, accept_loss=needs_consent(view, volume))
    assert next_change(view, volume, lambda: True)[0] == "remove"


def test_all_bricks_refuse_writes_while_one_that_is_up_is_full():
    published = {1: THREE, 3: THREE | {"full": True}}
    for states, expected in [("up up up", "1PB"), ("up up down", "12")]:
        view = make_view(states, published, reserve="12%")
        assert reserve(view, known_volumes(view, [])[0]) == expected


def test_no_server_is_removed_while_another_is_down() -> None:
    assert not change("up down down up", {1: THREE | {"overdue": at(2, 3)}, 4: SPARE})
    assert not change("up down revoked", {1: THREE})


def test_a_replaced_server_stays_fenced_until_it_stops_serving() -> None:
    actor = server(1, fenced=at(2), version=2)
    assert not change("up up", {1: actor, 2: server(1, 2)})
    assert change("up up", {1: actor, 2: SPARE}) == "unfence n2"


def test_a_copy_moves_to_the_group_only_when_the_volume_is_healed() -> None:
    assert not change("up up up up", {1: THREE, 4: SPARE}, "1 2 4", healed=False)
    assert change("up up up up", {1: THREE, 4: SPARE}, "1 2 4") == "remove n3"


@pytest.mark.parametrize(
    ("states", "servers", "expected"),
    [
        ("up up down", (1, 2, 3), True),
        ("up down down", (1, 2, 3), False),
        ("up revoked revoked", (1, 2, 3), True),
        ("up down", (1, 2), True),
        ("up down", (2, 1), False),
        ("up revoked", (2, 1), True),
    ],
)
def test_only_one_side_has_the_quorum(
    states: str, servers: tuple[int, ...], expected: bool
) -> None:
    view = make_view(states, {1: server(*servers)})
    assert has_quorum(view, known_volumes(view, [])[0]) == expected


def test_a_volume_without_servers_is_remembered_until_it_is_abandoned() -> None:
    published = {2: server(3) | {"server": False}}
    view = make_view("up down revoked", published)
    [volume] = known_volumes(view, [])
    assert f"shared_abandon: [{A}]" in safety(view, volume, None)
    assert not known_volumes(make_view("up down revoked", published, abandon=[A]), [])


@pytest.mark.parametrize(
    ("a", "b", "kept"), [(False, False, A), (False, True, B), (True, True, None)]
)
def test_of_two_volumes_the_one_with_files_stays(a: bool, b: bool, kept: str | None) -> None:
    view = make_view("up up", {1: server(1, used=a), 2: server(2, id=B, used=b)})
    volumes = known_volumes(view, [])
    chosen = choose(volumes, "")
    assert (chosen and chosen.id) == kept
    assert rivals(volumes) == ([] if kept else volumes)


def test_status_promises_nothing_unless_the_volume_is_known_to_be_healed() -> None:
    view = make_view("up up up", {1: THREE})
    [volume] = known_volumes(view, [])
    for health, text in [
        (Health(volume.servers, 0, 0), "survive the death of any one node"),
        (Health(volume.servers, 7, 0), "7 entries queued; the files may not survive"),
        (None, "may not survive"),
        (Health(volume.servers, 0, 1), "some files differ"),
        (Health(volume.servers[:1], 0, 0), "1 of 3 copies up (n2, n3 down): /shared is stopped"),
    ]:
        assert text in safety(view, volume, health)


def test_a_node_without_its_disk_is_passed_over_as_a_spare():
    published = {1: server(1, 2), 2: server(1, 2), 3: {"volume": None, "no_disk": True}, 4: SPARE}
    view = make_view("up up up up", published)
    assert wanted_spares(view, view.report(view.address).volume) == at(4)


def test_a_server_without_its_disk_is_replaced_only_as_one_that_is_down():
    away = {2: THREE, 3: THREE | {"no_disk": True}}
    assert change("up up up up", {1: THREE, **away, 4: SPARE}) == ""
    assert change("up up up", {1: THREE | OVERDUE, **away}) == ""
    assert change("up up up up", {1: THREE | OVERDUE, **away, 4: SPARE}) == "remove n3"
    view = make_view("up up up", {1: THREE, 2: away[3], 3: away[3]})
    assert not has_quorum(view, view.report(view.address).volume)
