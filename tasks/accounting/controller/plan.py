"""Turns the role's checked settings into the accounts and limits that SLURM is to have."""

from typing import Any, TypedDict

FORMAT_VERSION = 1
# slurmctld and slurmdbd each pick a random id for the cluster, and slurmctld exits if the two
# differ. So both get this one.
CLUSTER_ID = 2
# The account of users who are in no group.
GENERAL_ACCOUNT = "users"
# `cluster-os selftest` submits as nobody when the cluster has no user.
BUILT_IN_USERS = ["nobody"]
COUNTS = ("jobs", "cpus", "gpus")

# By key; None is unlimited, and `time` is in minutes.
Limits = dict[str, int | None]


class User(TypedDict):
    # The longest job in minutes, by account. The first account is the default.
    accounts: list[tuple[str, int | None]]
    limits: Limits


class Plan(TypedDict):
    version: int
    cluster_id: int
    accounts: dict[str, Limits]
    users: dict[str, User]
    has_limits: bool
    default_minutes: int | None
    # `USER ACCOUNT MINUTES`, where the default time is above the user's maximum.
    default_times: list[str]
    keep_months: int
    keep_days: int
    keep_step_days: int
    # Names that have limits and do not exist.
    unknown: list[str]


class Outcome(TypedDict):
    """Of applying a plan to the database."""

    # The commands of sacctmgr that took effect.
    done: list[str]
    # Why an account or a limit is still missing.
    problem: str
    # False also while SLURM refuses a removal.
    is_finished: bool


def limit_of(value: int | str) -> int | None:
    return None if value == "unlimited" else int(value)


def limits_of(given: dict[str, int | str]) -> Limits:
    return {key: limit_of(value) for key, value in given.items()}


def groups_by_user(settings: dict[str, Any]) -> dict[str, list[str]]:
    local = settings["accounting_local_users"]
    groups: dict[str, list[str]] = {name: [] for name in [*BUILT_IN_USERS, *local]}
    groups |= settings["users"]
    # SLURM has a user and an account called root already.
    return {
        user: list(dict.fromkeys(name for name in names if name != "root")) or [GENERAL_ACCOUNT]
        for user, names in groups.items()
        if user != "root"
    }


def days_of(keep_months: int) -> int:
    """The most days in the current month and `keep_months` whole months before it."""
    years, months = divmod(keep_months + 1, 12)
    return 366 * years + 31 * months


def make_plan(settings: dict[str, Any]) -> Plan:
    default_minutes = limit_of(settings["accounting_default_time"])
    max_minutes = limit_of(settings["accounting_max_time"])
    if default_minutes and max_minutes:
        default_minutes = min(default_minutes, max_minutes)
    general = limits_of(settings["accounting_limits"])
    of_users = {name: limits_of(own) for name, own in settings["accounting_user_limits"].items()}
    of_groups = {name: limits_of(own) for name, own in settings["accounting_group_limits"].items()}
    groups = groups_by_user(settings)
    accounts = {name: of_groups.get(name, {}) for names in groups.values() for name in names}
    users: dict[str, User] = {}
    for user, names in groups.items():
        own = general | of_users.get(user, {})
        times = [(name, own.get("time", accounts[name].get("time", max_minutes))) for name in names]
        users[user] = {"accounts": times, "limits": own}
    longest = [
        (name, account, minutes)
        for name, user in users.items()
        for account, minutes in user["accounts"]
        if minutes is not None
    ]
    all_limits = [*accounts.values(), *(user["limits"] for user in users.values())]
    has_counts = any(limits.get(key) is not None for limits in all_limits for key in COUNTS)
    keep_days = days_of(settings["accounting_keep_months"])
    return {
        "version": FORMAT_VERSION,
        "cluster_id": CLUSTER_ID,
        "accounts": accounts,
        "users": users,
        "has_limits": has_counts or bool(longest),
        "default_minutes": default_minutes,
        "default_times": sorted(
            f"{name} {account} {minutes}"
            for name, account, minutes in longest
            if default_minutes and minutes < default_minutes
        ),
        "keep_months": settings["accounting_keep_months"],
        "keep_days": keep_days,
        "keep_step_days": min(settings.get("accounting_keep_step_days") or keep_days, keep_days),
        "unknown": sorted((of_users.keys() - users.keys()) | (of_groups.keys() - accounts.keys())),
    }
