import os

import pytest

from ..controller import gluster, heal_queue
from ..controller.sizes import count, room_on, with_headroom
from ..controller.view import Size, Volume
from .test_decide import OVERDUE, change
from .views import SPARE, A, at, server

LARGE = server(1, 2, 3) | {"need": [500, 9000], "disk_mib": 2000}


def spare(mib, inodes=10**6, disk=2000):
    return SPARE | {"room": [mib, inodes], "disk_mib": disk}


@pytest.mark.parametrize(
    ("offer", "result"),
    [
        (spare(499), ""),
        (spare(900, 8999), ""),
        (spare(500, 9000), "remove n3"),
        (SPARE, "remove n3"),
    ],
)
def test_a_server_is_replaced_only_by_a_node_with_room_or_of_an_older_release(offer, result):
    assert change("up up down up", {1: LARGE | OVERDUE, 4: offer}) == result


def test_no_copy_starts_before_its_size_is_known():
    assert not change("up up", {1: server(1) | {"need": None}, 2: spare(900)})


def test_the_largest_disk_that_has_room_is_taken():
    offers = {3: spare(600), 4: spare(600, disk=4000), 5: spare(1, disk=8000)}
    assert change("up up up up up", {1: server(1, 2) | {"need": [500, 1]}} | offers) == "add n4"


def test_a_much_smaller_disk_replaces_only_a_server_that_has_been_down_for_long():
    small, down = spare(900, disk=1000), LARGE | OVERDUE
    assert not change("up up down up", {1: down, 4: small})
    assert change("up up down up", {1: down | {"long_overdue": at(3)}, 4: small}) == "remove n3"


def test_a_server_outside_the_group_stays_while_its_successor_has_no_room():
    assert not change("up up up up", {1: LARGE, 4: spare(1)}, group="1 2 4")


def test_a_new_copy_that_has_filled_its_disk_is_given_up():
    filling = server(1, 2, 3, filling=at(3))
    published = {1: filling, 3: filling | {"full": True}}
    assert change("up up up", published, healed=False) == "remove n3"
    assert not change("up up up", published | {1: published[3]}, healed=False)


def test_room_is_rounded_down_and_need_up():
    disk = os.statvfs_result((2**20, 2**20, 1000, 455, 455, 2000, 700, 700, 0, 255))
    assert room_on(disk, "12%") == Size(320, 576)
    assert room_on(disk, "1GB").mib == 0
    assert with_headroom(Size(1000, 10)) == Size(1152, 12)


def test_holes_and_hard_links_take_no_room(tmp_path):
    (tmp_path / "file").write_bytes(os.urandom(2**21 + 1))
    os.link(tmp_path / "file", tmp_path / "link")
    os.truncate(tmp_path / "file", 2**32)
    assert count(str(tmp_path)) == Size(3, 2)


def test_a_large_heal_is_counted_in_the_index_without_a_crawl(tmp_path, monkeypatch):
    index, servers = tmp_path / heal_queue.INDEX, tuple(at(1, 2))
    index.mkdir(parents=True)
    for number in range(2000):
        (index / str(number)).touch()
    local = gluster.Local(Volume(A, 1, servers), dict.fromkeys(servers, str(tmp_path)), {})
    monkeypatch.setattr("tasks.shared.controller.gluster.read_local", lambda: local)
    monkeypatch.setattr(
        "tasks.shared.controller.gluster.read_settings", lambda: {"address": servers[0]}
    )
    assert gluster.health() == gluster.Health(servers, 2000, 0)


def test_a_new_copy_is_not_whole_while_files_were_queued_during_the_query(tmp_path, monkeypatch):
    index, servers = tmp_path / heal_queue.INDEX, tuple(at(1, 2))
    index.mkdir(parents=True)
    (index / f"xattrop-{A}").touch()
    local = gluster.Local(Volume(A, 1, servers, servers[1:]), {servers[0]: str(tmp_path)}, {})
    monkeypatch.setattr("tasks.shared.controller.gluster.read_local", lambda: local)
    monkeypatch.setattr(
        "tasks.shared.controller.gluster.read_settings", lambda: {"address": servers[0]}
    )
    monkeypatch.setattr(
        "tasks.shared.controller.gluster.run", lambda *_, **__: (index / A).touch() or ""
    )
    assert gluster.health().pending == 1


def test_files_with_a_mark_for_a_present_brick_are_queued_again(tmp_path):
    index, links = tmp_path / heal_queue.INDEX, tmp_path / ".glusterfs/aa/aa"
    index.mkdir(parents=True)
    links.mkdir(parents=True)
    for name, brick, pending in [("behind", 2, 1), ("healed", 2, 0), ("former", 7, 1)]:
        (links / name).touch()
        os.setxattr(links / name, f"user.client-{brick}", bytes([0, pending, 0]))
    heal_queue.queue_marked(str(tmp_path), ["user.client-1", "user.client-2"])
    assert os.listdir(index) == ["behind"]


def test_a_scan_is_remembered_until_the_bricks_change(tmp_path, monkeypatch):
    def scan(version, servers, filling=()):
        return heal_queue.Scan(Volume(A, version, servers, filling), str(tmp_path), ("0", "1"))

    monkeypatch.setattr("tasks.shared.controller.heal_queue.SCANNED", tmp_path / "scanned")
    assert not scan(1, at(1, 2), at(2)).is_done()
    scan(1, at(1, 2), at(2)).run()
    assert scan(1, at(1, 2), at(2)).is_done() and scan(2, at(1, 2)).is_done()
    assert not scan(5, at(1, 3)).is_done() and not scan(5, at(1, 2), at(2)).is_done()
