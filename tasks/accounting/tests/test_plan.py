"""From the variables to a plan, and from a plan to sacctmgr's commands."""

import json
import re
import subprocess

import pytest
from controller.accounts import Listing, additions, removals

USERS = {"alice": ["physics", "class"], "bob": ["class"], "carol": []}
NO_LIMITS = {
    "default_time": "unlimited",
    "max_time": "unlimited",
    "limits": {},
    "user_limits": {},
    "group_limits": {},
    "local_users": [],
    "keep_months": 12,
}


def run_plan(users=USERS, **variables):
    given = {f"accounting_{name}": value for name, value in (NO_LIMITS | variables).items()}
    text = json.dumps({"users": users, **given})
    argv = ["./cluster-os-accounting", "plan"]
    return subprocess.run(argv, input=text, capture_output=True, text=True)


def plan_of(**variables):
    return json.loads(run_plan(**variables).stdout)


def accounts_of(plan):
    return {name: user["accounts"] for name, user in plan["users"].items()}


def test_without_limits_nothing_is_enforced_and_each_group_is_an_account():
    plan = plan_of()
    assert (plan["has_limits"], plan["default_minutes"]) == (False, None)
    assert accounts_of(plan) == {
        "nobody": [["users", None]],
        "alice": [["physics", None], ["class", None]],
        "bob": [["class", None]],
        "carol": [["users", None]],
    }


def test_a_users_time_limit_overrides_the_groups_which_overrides_the_maximum():
    plan = plan_of(
        default_time="1d",
        max_time="7d",
        group_limits={"class": {"time": "2h"}, "chemistry": {}},
        user_limits={"bob": {"time": "unlimited"}, "carol": {"time": "30d"}},
    )
    times = [accounts_of(plan)[name] for name in USERS]
    assert times == [[["physics", 10080], ["class", 120]], [["class", None]], [["users", 43200]]]
    assert (plan["default_times"], plan["unknown"]) == (["alice class 120"], ["chemistry"])


def test_a_users_own_limit_replaces_the_general_one_and_the_default_time_fits_the_maximum():
    plan = plan_of(
        default_time="1d",
        max_time="2h",
        limits={"jobs": 2, "cpus": "8"},
        user_limits={"bob": {"cpus": "unlimited"}},
    )
    assert plan["users"]["alice"]["limits"] == {"jobs": 2, "cpus": 8}
    assert plan["users"]["bob"]["limits"] == {"jobs": 2, "cpus": None}
    assert plan["default_minutes"] == 120


@pytest.mark.parametrize(
    "variables, message",
    [
        ({"max_time": 60}, "^accounting_max_time must be a time .* 7d, or unlimited, not 60"),
        ({"default_time": "1d\nProlog=/x"}, "^accounting_default_time must be a time"),
        ({"limits": {"cores": 4}}, "^accounting_limits has no key 'cores', only jobs, cpus"),
        ({"limits": {"time": "1d"}}, "all users is accounting_max_time"),
        ({"user_limits": {"bob": 4}}, "^accounting_user_limits.bob must be a mapping"),
        ({"group_limits": {"class": {"cpus": -1}}}, "class.cpus must be a whole number"),
        ({"group_limits": {"class": {"gpus": True}}}, "class.gpus must be a whole number"),
        ({"local_users": ["ops adminlevel=admin"]}, "must be a list of lowercase user names"),
        ({"keep_months": 0}, "^accounting_keep_months must be a whole number from 1"),
    ],
)
def test_a_mistake_is_refused_in_one_line(variables, message):
    ended = run_plan(**variables)
    assert (ended.returncode, ended.stdout, len(ended.stderr.splitlines())) == (1, "", 1)
    assert re.search(message, ended.stderr)


def association(account, user, **more):
    qos, share = (f"user-{user}", "1") if user else ("normal", "parent")
    return dict(Account=account, User=user, Fairshare=share, QOS=qos, DefaultQOS=qos, **more)


def listing(accounts, rows, qos):
    rows = [association("users", ""), association("users", "nobody"), *rows]
    users = {row["User"]: row["Account"] for row in reversed(rows) if row["User"]}
    by_name = {(row["Account"], row["User"]): row for row in rows}
    accounts = {"users": "cluster-os", **accounts}
    return Listing("c", accounts, users, by_name, {"user-nobody": {}, **qos}, True)


def test_a_limit_that_was_lifted_is_removed_and_equal_values_give_no_command():
    plan = plan_of(users={"bob": []}, user_limits={"bob": {"cpus": 4}})
    rows = [association("users", "bob", MaxWall="02:00:00")]
    found = listing({}, rows, {"user-bob": {"MaxTRESPerUser": "cpu=8,gres/gpu=1"}})
    assert additions(plan, found) == [
        "modify qos where name=user-bob set MaxTRESPerUser=cpu=4,gres/gpu=-1",
        "modify user where name=bob cluster=c account=users set MaxWall=-1",
    ]
    assert removals(plan, found) == []


def test_removed_users_and_empty_groups_go_and_accounts_made_by_hand_stay():
    names = [("users", "gone"), ("users", "guest"), ("grant", "guest"), ("empty", "")]
    rows = [association(*each) for each in names]
    accounts = {"empty": "cluster-os", "grant": "a grant"}
    found = listing(accounts, rows, {"user-earlier": {}, "high": {}})
    assert removals(plan_of(users={}), found) == [
        "delete user where name=gone",
        "delete user where name=guest cluster=c account=users",
        "delete account where name=empty",
        "delete qos where name=user-earlier",
    ]
