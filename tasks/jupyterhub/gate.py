"""All that the hub may ask of its node: one JSON request on a socket, and one answer.

The hub has neither password hashes nor SLURM's key, and acts only for the cluster's ordinary users.
"""

import json
import os
import pwd
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from cluster_os.system import write_file

SETTINGS = Path("/var/lib/cluster-os-jupyterhub/settings.json")
# For the controller: why the hub's database is not being saved.
UNSAVED = Path("/run/cluster-os-jupyterhub/unsaved.json")
HUB_UID = 60900
REQUEST_MOST = 2**18


class Refusal(Exception):
    pass


def account_of(name: object) -> pwd.struct_passwd:
    uid = json.loads(SETTINGS.read_text())["users"].get(name) if isinstance(name, str) else None
    # A local account of the same name is somebody else.
    if not isinstance(uid, int) or uid < 1000 or pwd.getpwnam(str(name)).pw_uid != uid:
        raise Refusal("no such user")
    return pwd.getpwnam(str(name))


def as_user(account: pwd.struct_passwd, *argv: str, stdin: str = "") -> str:
    name = account.pw_name
    ended = subprocess.run(
        argv,
        input=stdin,
        user=account.pw_uid,
        group=account.pw_gid,
        extra_groups=os.getgrouplist(name, account.pw_gid),
        env={"HOME": account.pw_dir, "USER": name, "LOGNAME": name, "PATH": os.defpath},
        cwd="/",
        capture_output=True,
        text=True,
        check=False,
    )
    if ended.returncode != 0:
        raise Refusal(ended.stderr.strip() or f"{argv[0]} has failed")
    return ended.stdout.strip()


def job_state(account: pwd.struct_passwd, job: int) -> str:
    """By the list of the user's jobs, which has no error for one that has ended."""
    listed = as_user(account, "squeue", "--noheader", "--me", "--all", "--format=%i %T %B")
    for number, state, node in (line.split(" ", 2) for line in listed.splitlines()):
        if number == str(job) and state != "COMPLETING":
            # No pod can resolve a node's name.
            return f"{state} {socket.gethostbyname(node)}" if state == "RUNNING" else state
    return "GONE"


def answer(request: dict[str, Any]) -> object:
    if request["ask"] == "unsaved":
        report = {"since": int(request["since"]), "reason": str(request["reason"])[:160]}
        return write_file(UNSAVED, json.dumps(report | {"at": time.time()}))
    account = account_of(request["user"])
    match request["ask"]:
        case "login":
            # PAM's own helper, which reads the password from its standard input.
            check = ["/usr/sbin/unix_chkpwd", account.pw_name, "nonull"]
            password = str(request["password"]).encode()
            is_plain = password != b"" and b"\0" not in password
            return is_plain and subprocess.run(check, input=password + b"\0").returncode == 0
        case "account":
            groups = os.getgrouplist(account.pw_name, account.pw_gid)
            own = {"uid": account.pw_uid, "gid": account.pw_gid, "home": account.pw_dir}
            # Not the system's groups, such as sudo or docker.
            return own | {"groups": [gid for gid in groups if gid >= 1000]}
        case "submit":
            submit = ["sbatch", "--parsable", f"--chdir={account.pw_dir}"]
            return as_user(account, *submit, stdin=request["script"])
        case "cancel":
            return as_user(account, "scancel", str(int(request["job"])))
        case "query":
            return job_state(account, int(request["job"]))
    raise Refusal("no such request")


def main() -> None:
    with socket.socket(fileno=os.dup(0)) as connection:
        credentials = connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12)
    reply: dict[str, object]
    try:
        if struct.unpack("3i", credentials)[1] != HUB_UID:
            raise Refusal("only the hub may ask")
        reply = {"answer": answer(json.loads(sys.stdin.readline(REQUEST_MOST)))}
    except (Refusal, OSError) as error:
        reply = {"refused": str(error)}
    except (KeyError, TypeError, ValueError):
        reply = {"refused": "no such user, or the request is not understood"}
    print(json.dumps(reply))


main()
