"""Who is at work on this machine outside jobs and pods, and keeping new logins out."""

import re
import time
from collections.abc import Callable
from pathlib import Path

from cluster_os.system import read_text, run, write_file

# pam_nologin shows it, and admits only root. A boot removes it.
NOLOGIN = Path("/run/nologin")
NOTICE = "This machine is installing updates. Use another one, or try again in a few minutes.\n"
# A prompt that nobody has used for this long was forgotten.
FORGOTTEN_S = 12 * 3600
# It has no arguments, so it runs no script.
PROMPT = r"-?(?:\S*/)?(?:ba|da|z|fi|k|tc|c)?sh(?: -l| --login| -i)?"
# These only carry a prompt or a program, which is judged itself.
CARRIER = (
    r"sshd\S*: \S+@pts/.*|\(sd-pam\)|SCREEN.*|(?:\S*/)?"
    r"(?:systemd|dbus-daemon|dbus-broker\S*|tmux:?|screen|ssh-agent|gpg-agent|login|su|sudo)(?: .*)?"
)
ELSEWHERE = r"kubepods|slurm|system\.slice/(?!ssh|cron|.*getty)"


def active_users(listed: str, unused_s: Callable[[str], float]) -> list[str]:
    """`listed`: lines of uid, user, terminal, control group and command."""
    names = set()
    for uid, name, terminal, group, command in re.findall(
        r"(?m)^ *(\d+) +(\S+) +(\S+) +(\S+) +(.*?) *$", listed
    ):
        # 60000 to 65535 are systemd's dynamic users, and nobody.
        is_person = int(uid) >= 1000 and not 60_000 <= int(uid) <= 65_535
        is_typed = terminal.startswith("pts/") or (terminal != "?" and "user.slice" in group)
        if not (is_person or is_typed) or re.search(ELSEWHERE, group):
            continue
        is_prompt = terminal != "?" and re.fullmatch(PROMPT, command)
        if not (unused_s(terminal) > FORGOTTEN_S if is_prompt else re.fullmatch(CARRIER, command)):
            names.add(name)
    return sorted(names)


def unused_s(terminal: str) -> float:
    """Since the last key. Output does not count, as `wall` writes to every terminal."""
    try:
        return time.time() - Path("/dev", terminal).stat().st_atime
    except OSError:
        return 0


def active() -> list[str]:
    return active_users(run("ps", "-eww", "-o", "uid=,user:32=,tty=,cgroup:300=,args="), unused_s)


def close() -> None:
    if not NOLOGIN.exists():
        write_file(NOLOGIN, NOTICE, 0o644)


def reopen() -> None:
    if read_text(NOLOGIN) == NOTICE:
        NOLOGIN.unlink()
