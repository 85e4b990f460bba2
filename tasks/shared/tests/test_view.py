import pytest
from cluster_os.system import Failure

from ..controller.decide import known_volumes
from ..controller.units import mount_settings
from .views import make_view, server


def test_malformed_values_of_other_nodes_are_dropped() -> None:
    published = {
        1: server(1, id="x\nSERVERS=") | {"spare": "/srv/../etc/brick-1"},
        2: server(servers=["10.2.0.1", "10.1.0.2 --x", {}]) | {"overdue": 7},
        3: ["volume"],
    }
    view = make_view("up up up", published)
    assert not known_volumes(view, [])
    assert not view.report(view.address).spare


def test_a_brick_inside_the_mount_is_refused() -> None:
    with pytest.raises(Failure, match="^shared_brick_folder must be"):
        make_view("up", {}, brick_folder="/shared/bricks")


def test_the_members_in_the_settings_of_an_earlier_release_are_ignored() -> None:
    nodes = [{"name": "n2", "ipv4": "10.1.0.2", "state": "revoked"}]
    assert make_view("up up", {}, nodes=nodes, servers=[]) == make_view("up up", {})


def test_an_nfs_export_needs_no_volume() -> None:
    view = make_view("up", {}, nfs="files:/export")
    assert mount_settings(view, None) == "SOURCE=files:/export\nOPTIONS=hard\n"
