"""What can open an account besides its password: keys in the home, and jobs. Each program that
touches the user's files or jobs runs as that user."""

import os
import pwd
import re
import shutil
import socket
import time
from collections.abc import Callable
from pathlib import Path

from cluster_os.system import Failure, read_text, run
from cluster_os.view import Values

from . import access
from .accounts import Account

LIMIT_S = 40
KUBECTL = Path("/usr/local/bin/kubectl")
MAX_LISTED = 50
DISABLED = "#DISABLED: "
# $1: the new name. Standard input: the key that the hub had. Renaming needs no space, and loses
# nothing when two nodes do it at once.
SET_ASIDE = """
umask 077
key=$(cat)
chmod u+rwx "$HOME" 2>/dev/null
cd "$HOME" || exit
test -e .ssh || test -z "$key" || mkdir -p .ssh
test -d .ssh || exit 0
chmod u+rwx .ssh
cd .ssh || exit
test ! -e authorized_keys && test ! -L authorized_keys || mv -fT authorized_keys "$1" || exit
test -z "$key" || (set -C; echo "$key" >"$1-hub") || true
"""


def as_user(account: Account, *argv: str, stdin: str = "") -> str:
    home = pwd.getpwnam(account.name).pw_dir
    env = {"HOME": home, "PATH": os.defpath, "SLURM_TIME_FORMAT": "%s"}
    rights = {"user": account.uid, "group": account.uid, "extra_groups": []}
    return run(*argv, stdin=stdin, timeout=LIMIT_S, env=env, cwd="/", **rights)


def has_shared_home(account: Account) -> bool:
    return pwd.getpwnam(account.name).pw_dir.startswith("/shared/")


def set_keys_aside(account: Account, hub_key: str) -> None:
    when = time.strftime("%Y-%m-%d-%H%M%S", time.gmtime())
    name = f"authorized_keys.set-aside-{when}-{socket.gethostname()}"
    as_user(account, "sh", "-c", SET_ASIDE, "sh", name, stdin=hub_key)


def has_slurm() -> bool:
    return bool(shutil.which("scrontab")) and Path("/run/munge/munge.socket.2").exists()


def disabled(crontab: str) -> str:
    """As `scancel --cron` writes it."""
    return re.sub(r"(?m)^(?=[^\S\n]*[^#\s])", DISABLED, crontab)


def stop_new_jobs(account: Account, until_s: int) -> None:
    """Disables the scrontab, and holds the jobs submitted until then. The owner can undo both."""
    try:
        crontab = as_user(account, "scrontab", "-l")
    except Failure as error:
        if "no crontab" not in str(error):
            raise
        crontab = ""
    if disabled(crontab) != crontab:
        as_user(account, "scrontab", "-", stdin=disabled(crontab))
    queue = as_user(account, "squeue", "--me", "--all", "-h", "--states=PENDING", "-o", "%F %V %Q")
    rows = map(str.split, queue.splitlines())
    jobs = {job for job, at, priority in rows if int(at) <= until_s and priority != "0"}
    if jobs:
        # As root, since an administrator's own `hold` is one that the owner cannot release.
        run("scontrol", "uhold", ",".join(sorted(jobs)), timeout=LIMIT_S)


def jobs_of(account: Account) -> list[str]:
    if not has_slurm():
        return []
    states = "--states=CONFIGURING,RUNNING,SUSPENDED,STOPPED"
    text = as_user(account, "squeue", "--me", "--all", "-h", states, "-o", "job %i on %N: %.40j")
    return [" ".join(line.split()) for line in text.splitlines()]


def pods_of(account: Account) -> list[str]:
    """Those in the user's own namespace."""
    if not KUBECTL.exists():
        return []

    def names(*words: str) -> list[str]:
        env = {"HOME": "/run/cluster-os-logins", "PATH": os.defpath}
        text = run(KUBECTL, "get", *words, "--output=name", timeout=LIMIT_S, env=env)
        return [each.partition("/")[2] for each in text.split()]

    return [
        f"pod {pod} in {namespace}"
        for namespace in names("namespaces", f"--selector=cluster-os/uid={account.uid}")
        for pod in names("pods", f"--namespace={namespace}")
    ]


def remains(account: Account) -> Values:
    """What a reset leaves: the lines of `running`, and the number of the operator's `keys`."""
    running: list[str] = []
    listings: dict[str, Callable[[Account], list[str]]] = {"jobs": jobs_of, "pods": pods_of}
    for what, listed in listings.items():
        try:
            found = listed(account)
        except Failure as error:
            found = [f"{what} cannot be listed: {error}"]
        more = len(found) - MAX_LISTED
        running += found[:MAX_LISTED] + [f"and {more} more {what}"] * (more > 0)
    keys = read_text(access.KEYS / account.name).strip().splitlines()
    return {"running": running, "keys": len(keys)}
