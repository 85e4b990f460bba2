"""What sshd and logind need to know of the users: keys, who may log in, and limits."""

from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from cluster_os.system import invocation, run

from .changes import Change, Changes, command, file, has_text, put
from .survey import User

Settings = dict[str, Any]
# Not in the homes: users keep their own authorized_keys, and root writes nothing where they can.
KEYS = Path("/etc/ssh/cluster-os-keys")
SSHD = Path("/etc/ssh/sshd_config.d/cluster-os-users.conf")
UNITS = Path("/etc/systemd/system")
MOTD = Path("/etc/motd.d/cluster-os-limits")
# Exists from before the change of sshd's file until sshd has read it.
RELOAD_DUE = Path("/run/cluster-os-logins-reload")
HEADER = "# Written by the role users of Cluster-OS"


def sshd_settings(users: list[User], settings: Settings) -> str:
    with_key = [user["name"] for user in users if uses_ssh(user)]
    names = dict.fromkeys([*with_key, *(user["name"] for user in users if user["password"])])
    lines = [f"{HEADER}."]
    if names:
        files = f".ssh/authorized_keys {KEYS}/%u /etc/ssh/cluster-os-own-keys/%u"
        lines += [f"Match User {','.join(names)}", f"  AuthorizedKeysFile {files}"]
    if typing := [user["name"] for user in users if types_password(user, settings)]:
        lines += [f"Match User {','.join(typing)}", "  PasswordAuthentication yes"]
    if users and settings["ssh_between_nodes"]:
        everyone = ",".join(user["name"] for user in users)
        lines += [f"Match User {everyone}", "  HostbasedAuthentication yes"]
    return "".join(f"{line}\n" for line in lines)


def types_password(user: User, settings: Settings) -> bool:
    return any(each["name"] in settings.get("ssh_password_groups", []) for each in user["groups"])


def uses_ssh(user: User) -> bool:
    return bool(user["ssh_keys"]) or "invitation" in user


def configure_sshd(text: str) -> None:
    RELOAD_DUE.touch()
    put(SSHD, text)
    if invocation("ssh.service"):
        run("systemctl", "try-reload-or-restart", "ssh.service")
    RELOAD_DUE.unlink()


def ssh(users: list[User], settings: Settings) -> Changes:
    for user in users:
        name, keys = user["name"], "\n".join(user["ssh_keys"]) + "\n"
        yield from file(f"write the SSH keys of {name}", KEYS / name, keys, name)
    text = sshd_settings(users, settings)
    if not has_text(SSHD, text) or RELOAD_DUE.exists():
        yield Change("configure sshd for the users", partial(configure_sshd, text))
    is_used = any(uses_ssh(user) or types_password(user, settings) for user in users)
    if not (settings["start_sshd"] and is_used):
        return
    if not any(UNITS.glob("*.wants/ssh.service")):
        # Offline, or it would reload systemd.
        enable = ("env", "SYSTEMD_OFFLINE=1", "systemctl", "enable", "ssh.service")
        yield command("start sshd at boot", *enable)
    if not invocation("ssh.service"):
        yield command("start sshd", "systemctl", "start", "ssh.service")


def write_slices(wanted: dict[Path, str | None]) -> None:
    for path, text in wanted.items():
        if text is not None:
            put(path, text)
            continue
        path.unlink()
        with suppress(OSError):
            path.parent.rmdir()
    # systemd reads the file of any other slice at its user's next login.
    slices = [path.parent.name.removesuffix(".d") for path in wanted]
    if run("systemctl", "list-units", "--all", "--no-legend", *slices).strip():
        run("systemctl", "daemon-reload")


def all_logins_mb(settings: Settings) -> int | None:
    """user.slice also holds local accounts, so a PC with a desktop has no such limit."""
    return None if (UNITS / "display-manager.service").exists() else settings.get("all_logins_mb")


def set_common_limit(path: Path, text: str, size: str) -> None:
    """The file is for the next boot. Setting the values too saves a reload of systemd."""
    values = f"MemoryMax={size}", f"MemorySwapMax={size}"
    run("systemctl", "set-property", "--runtime", "user.slice", *values)
    if text:
        put(path, text)
    else:
        path.unlink()


def common_limit(settings: Settings) -> Changes:
    path, mb = UNITS / "user.slice.d/40-cluster-os.conf", all_logins_mb(settings)
    size = f"{mb}M" if mb else "infinity"
    text = f"{HEADER}.\n[Slice]\nMemoryMax={size}\nMemorySwapMax={size}\n" if mb else ""
    is_current = has_text(path, text) if text else not path.exists()
    if not is_current:
        yield Change("set the memory of all logins", partial(set_common_limit, path, text, size))


def limits(users: list[User], settings: Settings) -> Changes:
    """logind puts all logins of a user into one slice. Jobs and pods are outside it."""
    memory, processes = settings["login_memory"], settings["login_processes"]
    values = {"MemoryMax": memory, "MemorySwapMax": memory, "TasksMax": processes}
    lines = [f"{key}={value}" for key, value in values.items() if value != "unlimited"]
    uids = [int(user["uid"]) for user in users] if lines else []
    if uids:
        # The kernel's refusals name no limit.
        notice = f"memory {memory}, processes and threads {processes}"
        text = f"Limits of a user outside jobs on this node: {notice}.\n"
        if mb := all_logins_mb(settings):
            text += f"All logins together have {mb} MiB here. Run larger work as a job.\n"
        yield from file("write the notice of the limits", MOTD, text)
    elif MOTD.exists():
        yield Change("remove the notice of the limits", MOTD.unlink)
    text = "\n".join([f"{HEADER}: {' '.join(lines)}", "[Slice]", *lines, ""])
    paths = {UNITS / f"user-{uid}.slice.d/40-cluster-os.conf" for uid in uids}
    stale = set(UNITS.glob("user-*.slice.d/40-cluster-os.conf")) - paths
    wanted = dict.fromkeys(stale) | {path: text for path in paths if not has_text(path, text)}
    if wanted:
        yield Change(f"set the limits of logins ({len(wanted)})", partial(write_slices, wanted))
