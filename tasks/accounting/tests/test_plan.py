"""From the variables to a plan, and from a plan to sacctmgr's commands."""

import json
import subprocess
from datetime import date
from pathlib import Path

from ..controller.accounts import Listing, additions, removals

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
    argv = [Path(__file__).parents[1] / "cluster-os-accounting", "plan"]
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
        default_time=1440,
        max_time=10080,
        group_limits={"class": {"time": 120}, "chemistry": {}},
        user_limits={"bob": {"time": "unlimited"}, "carol": {"time": 43200}},
    )
    times = [accounts_of(plan)[name] for name in USERS]
    assert times == [[["physics", 10080], ["class", 120]], [["class", None]], [["users", 43200]]]
    assert (plan["default_times"], plan["unknown"]) == (["alice class 120"], ["chemistry"])


def test_a_users_own_limit_replaces_the_general_one_and_the_default_time_fits_the_maximum():
    plan = plan_of(
        default_time=1440,
        max_time=120,
        limits={"jobs": 2, "cpus": 8},
        user_limits={"bob": {"cpus": "unlimited"}},
    )
    assert plan["users"]["alice"]["limits"] == {"jobs": 2, "cpus": 8}
    assert plan["users"]["bob"]["limits"] == {"jobs": 2, "cpus": None}
    assert plan["default_minutes"] == 120


def test_the_daily_purge_deletes_nothing_that_a_monthly_purge_would_keep():
    firsts = [date(2023 + month // 12, month % 12 + 1, 1) for month in range(300)]
    for months in (1, 6, 12, 240):
        longest = max((firsts[at + months + 1] - firsts[at]).days for at in range(48))
        plan = plan_of(keep_months=months)
        assert longest <= plan["keep_days"] == plan["keep_step_days"] <= longest + 15


def test_steps_can_be_purged_before_their_jobs_but_not_after_them():
    assert [plan_of(keep_step_days=days)["keep_step_days"] for days in (30, 999)] == [30, 397]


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
