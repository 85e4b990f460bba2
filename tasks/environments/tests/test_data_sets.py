"""A folder as a data set, and a node's decisions about one."""

import os

import pytest
from cluster_os.system import Failure

from ..controller import cluster, data_folder, data_sets, report
from ..controller.report import Reports

A, IMAGE = "a" * 10, "c" * 64


@pytest.fixture
def top(tmp_path):
    (tmp_path / "top/sub").mkdir(parents=True, mode=0o700)
    (tmp_path / "blob").write_text("weights")
    (tmp_path / "blob").chmod(0o4700)
    (tmp_path / "top/sub/model").symlink_to("../../blob")
    return tmp_path / "top"


def test_links_are_followed_and_everybody_may_read(top):
    assert data_folder.survey(top) == [("sub", 0, 0o40755), ("sub/model", 7, 0o755)]


@pytest.mark.parametrize(
    ("spoil", "message"),
    [
        (lambda top: (top / "x").symlink_to("none"), "a link to nothing"),
        (lambda top: (top / "sub/x").symlink_to(".."), "a folder that contains it"),
        (lambda top: os.mkfifo(top / "x"), "neither a file nor a folder"),
        (lambda top: (top / ".ssh").mkdir(), "copied to every node"),
        (lambda top: (top / "sub/model").unlink(), "has no files"),
        (lambda top: (top / "x").write_bytes(bytes(100)), "has more than"),
    ],
)
def test_a_folder_is_refused(top, spoil, message):
    spoil(top)
    with pytest.raises(Failure, match=message):
        data_folder.survey(top, 100)


@pytest.mark.skipif(os.geteuid() != 0, reason="it gives a link to another user")
def test_a_users_link_does_not_publish_the_operators_file(top):
    os.lchown(top / "sub/model", 2000, 2000)
    with pytest.raises(Failure, match="a file of another"):
        data_folder.survey(top)


@pytest.mark.parametrize(("groups", "image"), [({"all", "big"}, IMAGE), ({"all"}, None)])
def test_only_the_nodes_of_its_group_get_the_image(groups, image):
    entry = {"version": A, "images": {"any": IMAGE}, "group": "big"}
    wanted = {"node": "n1", "artifacts": "/", "variables": {}, "environments": {"DATA-x": [entry]}}
    seen = cluster.Cluster(wanted, {}, Reports())
    seen.keep_to(groups)
    assert seen.environments["DATA-x"][0].image == image


def test_a_node_is_ready_while_it_fetches():
    values, rest = report.split({f"DATA-x/{A}": report.Entry("fetching", image=IMAGE)}, {}, {})
    assert (values["artifacts"], rest["artifacts"]) == ([], [IMAGE])


def test_a_node_checks_its_space(tmp_path):
    assert data_sets.lack_of_space(tmp_path / "none" / IMAGE, 2**60).startswith("the disk is full")
