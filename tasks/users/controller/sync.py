"""Makes this machine's accounts match a list of users. The controller calls it for each list, and
the playbook for a dry run or a run by hand. Every step can be repeated after an interruption."""

from collections.abc import Callable
from functools import partial

from cluster_os.system import ACCOUNTS, Failure, fsync, run

from . import access, batch
from .access import Settings
from .changes import Change, Changes, command, file
from .survey import Survey, User, home_moves, rows_of

SHARED_HOMES = "/shared/home"


def remove(name: str, found: Survey) -> None:
    if name in found.accounts.local:
        run("userdel", "--force", "--", name)
    (access.KEYS / name).unlink(missing_ok=True)
    (ACCOUNTS / name).unlink()


def removals(found: Survey, _: Settings) -> Changes:
    for name in found.removed:
        what = f"remove the account {name}, and keep its files"
        yield Change(what, partial(remove, name, found), name)


def preparations(found: Survey, _: Settings) -> Changes:
    """The marker comes before the account, or an interrupted run would take that for a local one."""
    for user in found.wanted:
        name = user["name"]
        for old, new in [] if found.account_of(user) else home_moves(user):
            yield command(f"move {old} to {new}", "mv", "-T", old, new, user=name)
        if found.markers.get(name) != found.marker_of(user):
            yield from file("", ACCOUNTS / name, found.marker_of(user), name)
    if not all(map(found.account_of, found.wanted)):
        yield Change("", partial(fsync, ACCOUNTS))
    own = {user["name"] for user in found.wanted} | found.clashes.keys()
    groups = {k: v for user in found.wanted for k, v in found.missing_groups(user).items()}
    for name in sorted(groups.keys() - own):
        yield command(f"create the group {name}", "groupadd", "-g", str(groups[name]), "--", name)


def new_accounts(found: Survey, settings: Settings) -> Changes:
    """The role shared makes a home there, once the folder is mounted."""
    users = [user for user in found.wanted if batch.takes(user, found)]
    if users and settings["has_shared_homes"]:
        what = f"create the accounts {', '.join(user['name'] for user in users)}"
        yield Change(what, partial(batch.create, users, SHARED_HOMES, found))


def accounts(found: Survey, settings: Settings) -> Changes:
    for user in found.wanted:
        name, uid, group = user["name"], int(user["uid"]), found.groups.find(user["name"])
        if group is None or group.id != uid:
            program = "groupmod" if group else "groupadd"
            what = f"give the group {name} the gid {uid}" if found.account_of(user) else ""
            yield command(what, program, "-g", str(uid), "--", name, user=name)
    for user in found.wanted:
        name, options = user["name"], found.options(user)
        words = [word for key, value in options.items() for word in (f"--{key}", value)]
        if not found.account_of(user):
            shared = ("-M", "-d", f"{SHARED_HOMES}/{name}")
            home = shared if settings["has_shared_homes"] else ("-m", "-K", "UMASK=077")
            argv = ("useradd", *words, *home, "--", name)
            yield command(f"create the account {name}", *argv, user=name)
        elif options:
            what = f"change the {', '.join(options)} of {name}"
            yield command(what, "usermod", *words, "--", name, user=name)
        if found.has_lost_home(user):
            yield command(f"create the home of {name}", "mkhomedir_helper", name, "077", user=name)


def passwords(found: Survey, settings: Settings) -> Changes:
    """In a cluster, the controller also knows the passwords that users have set themselves."""
    if not settings["is_by_hand"]:
        return
    hashes = {row[0]: row[1] for row in rows_of("shadow") if len(row) > 1}
    wanted = {user["name"]: user["password"] or "*" for user in found.wanted}
    if names := [name for name in wanted if hashes.get(name) != wanted[name]]:
        # By standard input, as other users can read a program's arguments.
        lines = "".join(f"{name}:{wanted[name]}\n" for name in names)
        what = f"set the passwords of {', '.join(names)}"
        yield Change(what, partial(run, "chpasswd", "--encrypted", stdin=lines))


def logins(found: Survey, settings: Settings) -> Changes:
    yield from access.ssh(found.wanted, settings)
    yield from access.limits(found.wanted, settings)
    yield from access.common_limit(settings)


# Each stage sees the results of those before it.
STAGES = (removals, preparations, new_accounts, accounts, passwords, logins)


def predict(users: list[User], settings: Settings) -> tuple[list[str], dict[str, str]]:
    """The descriptions of the changes, and the clashes."""
    found = Survey(users)
    stages = [stage for stage in STAGES if stage is not new_accounts]
    changes = [change for stage in stages for change in stage(found, settings)]
    return [change.what for change in changes if change.what], found.clashes


def apply(
    users: list[User], settings: Settings, report: Callable[[str], None]
) -> tuple[list[str], dict[str, str]]:
    """Returns the failures and the clashes. A failure for one user does not stop the others."""
    failures: dict[str, str] = {}
    found = Survey(users)
    for stage in STAGES:
        changes = list(stage(found, settings))
        for what, make, user in changes:
            if user in failures:
                continue
            try:
                make()
            except (Failure, OSError) as error:
                failures[user or f":{what}"] = f"cannot {what or f'prepare {user}'}: {error}"
            else:
                if what:
                    report(what)
        if changes:
            found = Survey(users)
    return list(failures.values()), found.clashes
