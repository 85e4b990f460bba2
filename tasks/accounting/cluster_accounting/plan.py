"""Checks the role's variables, and turns them into the accounts and limits that SLURM is to have."""

import re
from typing import Any, TypedDict

from cluster_os.system import Failure

FORMAT_VERSION = 1
# slurmctld and slurmdbd each pick a random id for the cluster, and slurmctld exits if the two
# differ. So both get this one.
CLUSTER_ID = 2
# The account of users who are in no group.
GENERAL_ACCOUNT = "users"
# `cluster-os selftest` submits as nobody when the cluster has no user.
BUILT_IN_USERS = ["nobody"]
NAME = re.compile(r"[a-z_][a-z0-9_.-]{0,31}")
MINUTES = {"m": 1, "h": 60, "d": 1440}
MAX_MINUTES = 365 * 1440
MAX_COUNT = 1_000_000
COUNTS = ("jobs", "cpus", "gpus")
KEYS = (*COUNTS, "time", "share")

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
    # Names that have limits and do not exist.
    unknown: list[str]


def minutes_of(value: object, what: str) -> int | None:
    if value == "unlimited":
        return None
    found = re.fullmatch(r"([0-9]{1,6})([mhd])", value) if isinstance(value, str) else None
    minutes = int(found[1]) * MINUTES[found[2]] if found else 0
    if not 1 <= minutes <= MAX_MINUTES:
        raise refusal(what, "a time from 1m to 365d, such as 30m, 12h or 7d, or unlimited", value)
    return minutes


def count_of(value: object, what: str, least: int, most: int = MAX_COUNT) -> int:
    if isinstance(value, str) and re.fullmatch(r"[0-9]{1,9}", value):
        value = int(value)
    if type(value) is not int or not least <= value <= most:
        raise refusal(what, f"a whole number from {least} to {most}", value)
    return value


def refusal(what: str, expected: str, value: object) -> Failure:
    return Failure(f"{what} must be {expected}, not {repr(value)[:60]}")


def mapping_of(value: object, what: str, example: str) -> dict[str, Any]:
    if value is None:
        return {}
    if not isinstance(value, dict):
        raise refusal(what, f"a mapping such as {example}", value)
    return value


def limits_of(value: object, what: str, keys: tuple[str, ...] = KEYS) -> Limits:
    limits: Limits = {}
    for key, given in mapping_of(value, what, "{jobs: 4, cpus: 16}").items():
        if key not in keys:
            hint = "; the time limit of all users is accounting_max_time" if key == "time" else ""
            raise Failure(f"{what} has no key {key[:40]!r}, only {', '.join(keys)}{hint}")
        if key == "time":
            limits[key] = minutes_of(given, f"{what}.{key}")
        elif given == "unlimited" and key in COUNTS:
            limits[key] = None
        else:
            limits[key] = count_of(given, f"{what}.{key}", least=0 if key in COUNTS else 1)
    return limits


def named_limits(settings: dict[str, Any], variable: str) -> dict[str, Limits]:
    entries = mapping_of(settings[variable], variable, "{NAME: {cpus: 16}}")
    return {name: limits_of(value, f"{variable}.{name[:40]}") for name, value in entries.items()}


def groups_by_user(settings: dict[str, Any]) -> dict[str, list[str]]:
    local = settings["accounting_local_users"]
    if not isinstance(local, list) or not all(
        isinstance(name, str) and NAME.fullmatch(name) for name in local
    ):
        raise refusal("accounting_local_users", "a list of lowercase user names", local)
    groups: dict[str, list[str]] = {name: [] for name in [*BUILT_IN_USERS, *local]}
    groups |= settings["users"]
    # SLURM has a user and an account called root already.
    return {
        user: list(dict.fromkeys(name for name in names if name != "root")) or [GENERAL_ACCOUNT]
        for user, names in groups.items()
        if user != "root"
    }


def make_plan(settings: dict[str, Any]) -> Plan:
    default_minutes = minutes_of(settings["accounting_default_time"], "accounting_default_time")
    max_minutes = minutes_of(settings["accounting_max_time"], "accounting_max_time")
    if default_minutes and max_minutes:
        default_minutes = min(default_minutes, max_minutes)
    general = limits_of(settings["accounting_limits"], "accounting_limits", COUNTS)
    of_users = named_limits(settings, "accounting_user_limits")
    of_groups = named_limits(settings, "accounting_group_limits")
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
        "keep_months": count_of(
            settings["accounting_keep_months"], "accounting_keep_months", 1, 240
        ),
        "unknown": sorted((of_users.keys() - users.keys()) | (of_groups.keys() - accounts.keys())),
    }
