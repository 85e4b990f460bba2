"""Users' own environments: records, limits and names."""

from itertools import permutations

import pytest
from cluster_os.system import Refusal

from ..controller import own
from ..controller.handler import own_name
from ..controller.own_builder import build_variables

GIB, IMAGE = 2**30, "c" * 64


def entry(digit, size=1):
    return {"version": digit * 10, "recipe": IMAGE, "images": {"linux-64": IMAGE}, "bytes": size}


def record(created, changed, *versions):
    return {"created": created, "changed": changed, "versions": list(versions)}


def test_records_merge_to_the_same_result_in_every_order_and_a_removal_wins_a_tie():
    copies = [
        {"a/x": record(1, 1, entry("1")), "a/y": record(1, 5, entry("1")), "a/z": record(1, 3)},
        {"a/x": record(1, 2, entry("2")), "a/y": record(1, 5), "a/z": record(4, 4, entry("3"))},
        {"a/x": record(1, 2, entry("3")), "a/y": record(1, 4, entry("2"))},
    ]
    for order in permutations(copies):
        merged = {}
        for copy in order:
            own.merge(merged, own.read_records(copy))
        assert merged == {"a/x": copies[2]["a/x"], "a/y": record(1, 5), "a/z": copies[1]["a/z"]}


def test_a_change_wins_over_a_record_from_a_clock_that_is_ahead():
    assert own.changed_record(record(7, 2**50, entry("1")), []) == record(7, 2**50 + 1)


def test_a_peers_record_of_the_wrong_shape_is_left_out():
    good = record(1, 1, entry("1"))
    given = {
        "a.b/x": good,
        "../x": good,
        'a/x"y': good,
        "a/list": [],
        "a/time": good | {"changed": "1"},
        "a/version": record(1, 1, entry("1") | {"version": "../../etc"}),
        "a/image": record(1, 1, entry("1") | {"images": {"linux-64": "/etc/shadow"}}),
    }
    assert own.read_records(given) == {"a.b/x": good}


def test_a_removed_users_environments_go_and_a_removal_spares_a_later_one_of_that_name():
    old, later = record(1, 2, entry("1")), record(5, 5, entry("2"))
    records = {"gone/x": dict(old), "a/old": dict(old), "a/later": dict(later)}
    own.apply_removals(records, {"gone"}, {"a/old": 1, "a/later": 1})
    assert records == {"gone/x": record(1, 2), "a/old": record(1, 2), "a/later": later}


def test_a_lowered_limit_suspends_the_newest_environments_and_a_mistyped_one_none():
    records = {
        "a/new": record(3, 3, entry("1")),
        "a/old": record(1, 9, entry("1")),
        "b/both": record(1, 1, entry("1", GIB), entry("2", GIB)),
        "b/third": record(2, 2, entry("1")),
    }

    def outcome(users):
        limits = own.Limits({"limits": {"count": 5, "gib": 2, "users": users}})
        return sorted(limits.exceeding(records)), limits.mistakes

    assert outcome({"a": {"count": 1}}) == (["a/new", "b/third"], [])
    assert outcome({"b": {"gib": 2.5}}) == ([], [])
    mistake = "environments_user_limits.a: count must be a whole number, and gib a number"
    assert outcome({"a": {"cuont": 1}}) == ([], [mistake])


def test_the_settings_of_a_release_without_limits_are_not_a_mistake():
    assert own.Limits({}).mistakes == []


@pytest.mark.parametrize("asked", ["x", "a.b/x"])
def test_a_name_is_the_callers_own_also_with_dots_in_the_users_name(asked):
    assert own.module_name(own.internal_name(own_name("a.b", asked))) == "a.b/x"


@pytest.mark.parametrize(
    "asked, message",
    [
        ("a/x", "a/x belongs to a"),
        ("b.x", "'b.x' is not a valid name"),
        ("default", "the name default is reserved"),
        ("abcdef0123", "the name abcdef0123 is reserved"),
    ],
)
def test_other_names_are_refused(asked, message):
    with pytest.raises(Refusal, match=message):
        own_name("a.b", asked)


def test_a_users_build_gets_no_password_of_the_operators_and_only_network_variables():
    of_operator = {
        "https_proxy": "http://site:secret@proxy",
        "CONDA_CHANNEL_ALIAS": "https://mirror/t/token/conda",
        "PIP_PASSWORD": "secret",
        "PIP_INDEX_URL": "https://mirror/simple",
    }
    of_user = {"http_proxy": "http://me:mine@proxy", "LD_PRELOAD": "/x", "no_proxy": "a'\nB=c"}
    assert build_variables(of_operator, of_user) == {
        "PIP_INDEX_URL": "https://mirror/simple",
        "http_proxy": "http://me:mine@proxy",
    }


def test_a_name_with_a_new_uid_loses_only_the_environments_of_its_earlier_owner() -> None:
    owners = {"a/early": {}, "a/old": {"uid": 1}, "a/new": {"uid": 2}, "b/x": {}, "c/x": {}}
    records = {name: record(1, 1, entry("1")) | uid for name, uid in owners.items()}
    own.remove_departed(records, {"a": 1, "b": 3, "c": 4}, {"a": 2, "b": 3})
    assert list(own.existing(records, {"a", "b", "c"})) == ["a/new", "b/x"]
