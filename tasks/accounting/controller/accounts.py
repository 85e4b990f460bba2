"""The sacctmgr commands that turn the database's accounts into those of the plan.

A group is an account. A user has an association with each of their accounts, and a QOS of their
own, which holds the limits that count across accounts. Limits change in place, so queued jobs stay
valid.
"""

from dataclasses import dataclass

from .plan import Limits, Plan

# The description of our accounts. Others were made by hand, and are left alone.
MARK = "cluster-os"
QOS_PREFIX = "user-"
GPU = "gres/gpu"

Row = dict[str, str]


@dataclass
class Listing:
    """What the database has, as sacctmgr prints it."""

    cluster: str
    # By name, the description.
    accounts: dict[str, str]
    # By name, the default account.
    users: dict[str, str]
    # By account and user, which is empty for the account itself.
    associations: dict[tuple[str, str], Row]
    qos: dict[str, Row]
    # slurmctld adds this resource when it first connects.
    has_gpus: bool


def number(value: int | None) -> str:
    return "" if value is None else str(value)


def wall(minutes: int | None) -> str:
    if minutes is None:
        return ""
    days, clock = minutes // 1440, f"{minutes // 60 % 24:02}:{minutes % 60:02}:00"
    return f"{days}-{clock}" if days else clock


def resources(limits: Limits, has_gpus: bool) -> str:
    counts = {"cpu": limits.get("cpus"), GPU: limits.get("gpus") if has_gpus else None}
    return ",".join(f"{name}={count}" for name, count in counts.items() if count is not None)


def settings(wanted: Row, found: Row) -> str:
    """The fields that differ, as sacctmgr takes them: -1 removes a limit."""
    words = []
    for key, value in wanted.items():
        before = found.get(key, "")
        if value == before:
            continue
        if "TRES" in key:
            old = {part.partition("=")[0]: "-1" for part in before.split(",") if part}
            new = dict(part.split("=") for part in value.split(",") if part)
            value = ",".join(f"{name}={count}" for name, count in (old | new).items())
        words.append(f"{key}={value or -1}")
    return " ".join(words)


def additions(plan: Plan, found: Listing) -> list[str]:
    commands = []
    cluster = f"cluster={found.cluster}"

    def ensure(kind: str, name: str, where: str, wanted: Row, row: Row | None, extra: str) -> None:
        changed = settings(wanted, row or {})
        if row is None:
            commands.append(f"add {kind} name={name} {where} {changed} {extra}")
        elif changed:
            commands.append(f"modify {kind} where name={name} {where} set {changed}")

    for name, limits in plan["accounts"].items():
        wanted = {
            # Without a share of its own, a group's members compete with all users as equals.
            "Fairshare": number(limits.get("share")) or "parent",
            "GrpJobs": number(limits.get("jobs")),
            "GrpTRES": resources(limits, found.has_gpus),
        }
        row = found.associations.get((name, ""))
        ensure("account", name, cluster, wanted, row, f"description={MARK}")
    for name, user in plan["users"].items():
        qos, limits = QOS_PREFIX + name, user["limits"]
        wanted = {
            "MaxJobsPerUser": number(limits.get("jobs")),
            "MaxTRESPerUser": resources(limits, found.has_gpus),
        }
        # The flag refuses a job that could never run, which would otherwise wait forever.
        ensure("qos", qos, "", wanted, found.qos.get(qos), "flags=DenyOnLimit")
        for account, minutes in user["accounts"]:
            wanted = {
                "Fairshare": number(limits.get("share")) or "1",
                "MaxWall": wall(minutes),
                "QOS": qos,
                "DefaultQOS": qos,
            }
            row = found.associations.get((account, name))
            ensure("user", name, f"{cluster} account={account}", wanted, row, "")
        default = user["accounts"][0][0]
        if found.users.get(name, default) != default:
            commands.append(f"modify user where name={name} {cluster} set DefaultAccount={default}")
    return [" ".join(command.split()) for command in commands]


def removals(plan: Plan, found: Listing) -> list[str]:
    """SLURM refuses these while jobs use the association. The history of the jobs stays."""
    ours = {name for name, mark in found.accounts.items() if mark == MARK}
    wanted = {
        (account, name) for name, user in plan["users"].items() for account, _ in user["accounts"]
    }
    stale = [
        (account, user)
        for account, user in found.associations
        if user and account in ours and (account, user) not in wanted
    ]
    staying = {user for account, user in found.associations if (account, user) not in stale}
    gone = sorted({user for _, user in stale} - staying - plan["users"].keys())
    busy = {account for account, user in found.associations if user}
    in_use = {qos for row in found.associations.values() for qos in row["QOS"].split(",")}
    kept_qos = in_use | {QOS_PREFIX + name for name in plan["users"]}
    return [
        *(f"delete user where name={user}" for user in gone),
        *(
            f"delete user where name={user} cluster={found.cluster} account={account}"
            for account, user in stale
            if user not in gone
        ),
        *(f"delete account where name={n}" for n in sorted(ours - busy - plan["accounts"].keys())),
        *(
            f"delete qos where name={name}"
            for name in found.qos
            if name.startswith(QOS_PREFIX) and name not in kept_qos
        ),
    ]
