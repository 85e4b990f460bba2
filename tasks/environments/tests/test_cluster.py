"""Who builds a version, which image wins, and when it becomes the default. This node is b."""

from types import SimpleNamespace

import pytest

from ..controller.cluster import Cluster, Version
from ..controller.common import PLATFORM

NEW, OLD = (Version("lab", digit * 10, None, None) for digit in "21")
X, Y = "a" * 64, "b" * 64


def peer(state, default=None, image=None, platform=PLATFORM, **more):
    versions = {NEW.key: {"state": state, "image": 0, "error": "no", **more}}
    values = {"platform": platform, "artifacts": [image], "versions": versions}
    return values | {"defaults": {"lab": default}}


def cluster(**peers):
    environments = {"lab": [{"version": NEW.id}, {"version": OLD.id}]}
    wanted = {"node": "b", "artifacts": "", "variables": {}, "environments": environments}
    return Cluster(wanted, peers, SimpleNamespace(read=lambda *_: {}))


@pytest.mark.parametrize(
    ("peers", "is_patient", "builder"),
    [
        ({"a": peer("waiting")}, False, "a"),
        ({"a": peer("waiting"), "c": peer("building")}, False, "c"),
        ({"a": peer("failed")}, True, "b"),
        ({"a": peer("building", platform="other")}, True, "b"),
        ({"a": peer(None)}, True, "a"),
        ({"a": peer(None)}, False, "b"),
    ],
)
def test_one_node_of_each_platform_builds(peers, is_patient, builder):
    assert cluster(**peers).builder_of(NEW, False, is_patient) == builder


def test_a_build_is_given_up_after_a_final_failure_or_on_two_nodes():
    assert cluster(a=peer("failed")).failure_of(NEW, False) is None
    assert cluster(a=peer("failed")).failure_of(NEW, True) == ("a", "no")
    assert cluster(a=peer("failed", final=True)).failure_of(NEW, False) == ("a", "no")


def test_after_a_split_both_sides_choose_the_same_image():
    has_x, has_y = peer("mounted", image=X), peer("mounted", image=Y)
    assert cluster(a=has_y, c=has_y).image_of(NEW, X) == Y
    assert cluster(a=has_y).image_of(NEW, X) == cluster(a=has_x).image_of(NEW, Y) == X


@pytest.mark.parametrize(
    ("peers", "default"),
    [
        ({"a": peer("fetching", OLD.id)}, OLD),
        ({"a": peer("mounted", OLD.id)}, NEW),
        ({"a": peer("fetching")}, NEW),
        ({"a": peer("fetching", OLD.id), "c": peer("mounted", NEW.id)}, NEW),
    ],
)
def test_the_default_changes_when_all_nodes_that_use_the_old_one_can_follow(peers, default):
    assert cluster(**peers).default_of("lab", {NEW.key, OLD.key}, OLD.id) == default.id
    assert cluster(**peers).default_of("lab", {OLD.key}, OLD.id) == OLD.id


def test_a_node_needs_every_version_that_is_another_nodes_default():
    mixed = cluster(a=peer("mounted", OLD.id), c=peer("mounted", NEW.id))
    assert not mixed.has_all_defaults("lab", {NEW.key})
    assert mixed.has_all_defaults("lab", {NEW.key, OLD.key})
