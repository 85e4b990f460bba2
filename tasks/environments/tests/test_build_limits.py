"""The limits of a user's build, and the end of their account."""

import time

from ..controller.build_limits import BuildLimits, has_expired


def test_only_the_limits_that_are_set_reach_systemd() -> None:
    assert BuildLimits().properties() == []
    assert BuildLimits(processes=64, cpu_weight=20).properties() == ["TasksMax=64", "CPUWeight=20"]


def test_a_failure_names_the_limit_that_caused_it_and_no_other() -> None:
    explain = BuildLimits("50%", 64).explain
    assert "50% of this node's memory" in explain({"Result=oom-kill"}, "")
    assert "4 hours" in explain({"Result=timeout", "ExecMainStatus=9"}, "")
    assert "64 processes" in explain({"Result=exit-code"}, "sh: Cannot fork")
    assert explain({"Result=signal", "ExecMainStatus=11"}, "code 255") == "code 255"
    assert BuildLimits().explain({"Result=oom-kill"}, "code 1") == "code 1"


def test_an_account_ends_on_the_day_in_its_own_line() -> None:
    today = int(time.time() // 86400)
    days = {"ann": today, "a.n": today + 2, "an": ""}
    shadow = "".join(f"{name}:*:1:0:99999:7::{day}:\n" for name, day in days.items())
    assert [name for name in days if has_expired(name, shadow)] == ["ann"]
