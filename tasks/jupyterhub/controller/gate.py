"""All that the hub may ask of its node: one JSON request on a socket, and one answer.

The hub has neither password hashes nor SLURM's key, and acts only for the cluster's ordinary users.
"""

import json
import os
import pwd
import re
import socket
import subprocess
import time
from typing import Any

from cluster_os.logins import current_users, reset_of
from cluster_os.system import Refusal, Waiting, run, write_file

from . import (
    gate_class,
    gate_course,
    gate_jobs,
    gate_keys,
    gate_lessons,
    gate_own_jobs,
    gate_pool,
    gate_reports,
    gate_restore,
    gate_saved_work,
    gate_server,
)
from .accounts import UNSAVED
from .gate_owners import owner_of, site_user
from .gate_users import Account, account_of, as_user, ask_users, groups_of, last_day_of


def is_password(name: str, password: object) -> bool:
    """By PAM's own helper, which reads the password from its standard input."""
    check, typed = ["/usr/sbin/unix_chkpwd", name, "nonull"], str(password).encode()
    is_plain = typed != b"" and b"\0" not in typed
    return is_plain and subprocess.run(check, input=typed + b"\0").returncode == 0


def end_orphan(job: int) -> str:
    """Cancels the notebook job of a removed user, as whom nothing can run any more."""
    known = {each.pw_uid for each in pwd.getpwall()}
    listed = run("squeue", "--noheader", "--all", "--name=jupyter", "--format=%i %U")
    for number, uid in map(str.split, listed.splitlines()):
        if number == str(job) and int(uid) not in known:
            run("scancel", number)
    return "GONE"


def described(account: Account) -> dict[str, object]:
    own = {"uid": account.pw_uid, "gid": account.pw_gid, "home": account.pw_dir}
    return own | {"groups": groups_of(account), "reset": reset_of(account.pw_name)}


def invitee(request: dict[str, Any]) -> str:
    """The login name, or nothing until the hub can serve that account."""
    try:
        account = account_of(ask_users("invitation", request, "token"))
    # Not a Failure, which says what is wrong with the link.
    except (Refusal, Waiting, KeyError, OSError):
        return ""
    return account.pw_name if os.path.isdir(account.pw_dir) else ""


def answer(request: dict[str, Any]) -> object:
    if request["ask"] == "unsaved":
        report = {"since": int(request["since"]), "reason": str(request["reason"])[:160]}
        return write_file(UNSAVED, json.dumps(report | {"at": time.time()}))
    if request["ask"] == "invitation":
        return invitee(request)
    if request["ask"] == "redeem":
        return ask_users("set", request, "token", "password", "ssh_key")
    if request["ask"] == "owner":
        return owner_of(request["email"], current_users() or [])
    if request["ask"] == "site-user":
        return site_user(request["identity"], current_users() or [])
    if request["ask"] == "pool":
        return gate_pool.answer(request)
    if request["ask"] == "report":
        return gate_reports.report(request["report"], request["user"])
    is_cleanup = request["ask"] in ("cancel", "query")
    if is_cleanup and not last_day_of(request["user"]):
        return end_orphan(int(request["job"]))
    account = account_of(request["user"], may_be_expired=is_cleanup)
    match request["ask"]:
        case "login":
            # In this order, a reset that the answer names has replaced the old password.
            about = described(account)
            return is_password(account.pw_name, request["password"]) and about
        case "passwd":
            if not is_password(account.pw_name, request["old"]):
                raise Refusal("The current password is wrong.")
            is_only_key = request["ssh_key"].strip() and not request["ends"]
            if request["password"] == request["old"] and not is_only_key:
                raise Refusal(
                    "The new password is your current one. Choose another. To save only an SSH key, "
                    'untick "End every other way into my account".'
                )
            return ask_users("set", request, "user", "password", "ssh_key", "ends")
        case "remains":
            return ask_users("remains", request, "user")
        case "keys" if request["keys"] == "list":
            return gate_keys.listed(account)
        case "keys" if request["keys"] == "restore":
            gate_keys.restore(account, request["id"])
            return None
        case "keys" if request["source"] in ("home", "aside"):
            gate_keys.delete_from_home(account, request["source"], request["id"])
            return None
        case "keys" if request["source"] == "hub":
            gate_keys.find(account, "hub", request["id"])
            return ask_users("delete-key", request, "user")
        case "restore":
            return gate_restore.ask(account, request["restore"])
        case "roster":
            return gate_class.roster(account, request["course"])
        case "teacher" if request["teacher"]["action"] == "look":
            return gate_saved_work.look(account, request["teacher"])
        case "teacher":
            return gate_course.for_teacher(account, request["teacher"])
        case "student":
            return gate_course.for_student(account, request["student"])
        case "class":
            return gate_class.change(account, request["class"])
        case "teach":
            return gate_class.act(request)
        case "account":
            return described(account)
        case "submit":
            submit = ["sbatch", "--parsable", f"--chdir={account.pw_dir}"]
            if asked := re.search(r"(?m)^#SBATCH .*--time=(\d+)", request["script"]):
                submit += gate_lessons.sbatch_options(account.pw_name, int(asked[1]))
            return as_user(account, *submit, stdin=request["script"], env=request.get("variables"))
        case "cancel":
            return as_user(account, "scancel", str(int(request["job"])))
        case "query":
            return gate_jobs.job_state(account, int(request["job"]))
        case "job":
            return gate_own_jobs.ask(account, request["job"])
    raise Refusal("no such request")


if __name__ == "__main__":
    # systemd passes the socket as the first file after the standard ones.
    gate_server.serve(socket.socket(fileno=3), answer)
