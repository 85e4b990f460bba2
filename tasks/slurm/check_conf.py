"""Refuses a slurm.conf that would stop SLURM, before it replaces the working one.

Standard input is JSON: the new `text`, the `keys` of slurm_settings, and `is_thorough`. SLURM's
parser reads it. A change to a working file is also tried in a controller that is cut off from all.
"""

import glob
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

FOLDER = Path("/etc/slurm")
PLUGINS = "/usr/lib/*/slurm-wlm"
# The keys that other settings fill.
SETTINGS = {"defmempercpu": "slurm_memory_per_cpu", "maxnodecount": "slurm_max_nodes"}
# Only commands or slurmd load some of these, or the controller after it has started.
PLUGIN_KINDS = {
    "clifilterplugins": "cli_filter",
    "jobcomptype": "jobcomp",
    "jobcontainertype": "job_container",
    "mcsplugin": "mcs",
    "mpidefault": "mpi",
    "proctracktype": "proctrack",
    "schedulertype": "sched",
    "taskplugin": "task",
}
# SLURM 25.11 still takes the old name in its settings.
RENAMED = {"job_container": "namespace"}
# Without its program, every job fails or drains its node.
PROGRAMS = re.compile(r"(task|srun)?(prolog|epilog)(slurmctld)?|healthcheckprogram")
# With these, a trial would touch the real controller's files, run programs or need a server.
NOT_TRIED = re.compile(
    r"(StateSaveLocation|Slurm\w+(Pid|Log)File|SlurmctldPrimary\w+|JobComp\w+|AuthAlt\w+)=|"
    r"Include .*/accounting\.conf",
    re.I,
)
NEEDS_DATABASE = re.compile(r"slurmdbd|database|accounting|\btres\b|TRES")
CUT_OFF = ["unshare", "--net", "--pid", "--fork", "--kill-child"]
# With 127.0.0.1 alone, glibc gives the controller no address to listen on.
LOOPBACK = "ip link set lo up; ip address add 127.0.0.2/8 dev lo"
STARTED = "Running as primary controller"
# SLURM would wait a minute for it.
LACKS_FILE = re.compile(r"cannot stat file [^:]+")
LIMIT_S = 60
MAX_SUSPECTS = 8
EMPTY_PLUGIN = "function slurm_job_submit() end function slurm_job_modify() end"

Check = Callable[[list[str]], str]


def key_of(line: str) -> str:
    return line.partition("=")[0].strip().lower()


def complaint(log: str) -> str:
    """The first error is the cause, and the last the consequence."""
    found = re.findall(r"(?:error|fatal): (?:\w+: )?(.*)", log)
    return "; ".join(dict.fromkeys(found[:1] + found[-1:])) or "it gives no reason"


def write_conf(folder: Path, lines: list[str]) -> Path:
    """SLURM looks for its other files beside it. The role writes the missing ones later."""
    folder.chmod(0o755)
    for path in FOLDER.glob("*"):
        if path.name != "slurm.conf":
            (folder / path.name).symlink_to(path)
    if not os.path.lexists(folder / "job_submit.lua"):
        (folder / "job_submit.lua").write_text(EMPTY_PLUGIN)
    kept = [each for each in lines if not each.startswith("Include ") or Path(each[8:]).exists()]
    (folder / "slurm.conf").write_text("\n".join([*kept, ""]))
    return folder / "slurm.conf"


def parse(lines: list[str]) -> str:
    """Returns the problem, or nothing. This command asks no controller."""
    with tempfile.TemporaryDirectory() as folder:
        env = {**os.environ, "SLURM_CONF": str(write_conf(Path(folder), lines))}
        argv = ["scontrol", "show", "hostnames", "a"]
        ended = subprocess.run(argv, env=env, capture_output=True, text=True, check=False)
        return complaint(ended.stderr) if ended.returncode else ""


def start(lines: list[str]) -> str:
    """Starts a controller with an empty state, which sees no network and no other process."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        state, log = folder / ".state", folder / ".log"
        state.mkdir(mode=0o700)
        shutil.chown(state, "slurm")
        own = [f"StateSaveLocation={state}", f"SlurmctldPidFile={state}/pid"]
        conf = write_conf(folder, own + [each for each in lines if not NOT_TRIED.match(each)])
        # Not by exec: a process that changes its user no longer dies with its parent.
        script = f'{LOOPBACK}; timeout {2 * LIMIT_S} slurmctld -D -f "$0"; exit'
        with log.open("w") as output:
            argv = [*CUT_OFF, "sh", "-c", script, str(conf)]
            trial = subprocess.Popen(argv, stdout=output, stderr=output)
        end = time.monotonic() + LIMIT_S
        while trial.poll() is None and time.monotonic() < end:
            if STARTED in (text := log.read_text(errors="replace")) or LACKS_FILE.search(text):
                break
            time.sleep(0.1)
        code = trial.poll()
        trial.kill()
        trial.wait()
        text = log.read_text(errors="replace").replace(name, str(FOLDER))
        if lacking := LACKS_FILE.search(text):
            return lacking[0]
        # A controller that starts also logs errors, such as the missing state.
        last = "\n".join(re.findall("fatal: .*", text) or text.strip().splitlines()[-1:])
        return complaint(last) if code and not NEEDS_DATABASE.search(last) else ""


def missing(line: str, state: Path) -> str:
    """What the line names and this node lacks."""
    key, value = key_of(line), line.partition("=")[2].split("#")[0].strip().strip('"')
    if kind := PLUGIN_KINDS.get(key):
        for name in (each.strip().removeprefix(f"{kind}/") for each in value.split(",")):
            files = (f"{PLUGINS}/{each}_{name}.so" for each in (kind, RENAMED.get(kind, kind)))
            if name.lower() not in ("", "none") and not any(map(glob.glob, files)):
                return f"there is no plugin {kind}/{name}"
    if PROGRAMS.fullmatch(key) and value.startswith("/") and not re.search(r"[*?%\s]", value):
        return "" if shutil.which(value) else f"there is no program {value}"
    if key == "clustername" and (state / key).exists():
        name = (state / key).read_text().partition("|")[0].strip()
        return "" if name == value.lower() else f"the queue in {state} is that of {name}"
    return ""


def blame(check: Check, lines: list[str], suspects: list[str]) -> list[str]:
    """The line without which the check passes, or else all suspects."""
    for suspect in suspects if 1 < len(suspects) <= MAX_SUSPECTS else []:
        if not check([each for each in lines if each != suspect]):
            return [suspect]
    return suspects


def find_problem(
    lines: list[str], working: list[str], keys: set[str], is_thorough: bool
) -> tuple[list[str], str]:
    """The lines at fault, and why."""
    given = [each for each in lines if key_of(each) in keys | SETTINGS.keys()]
    new = [each for each in given if each not in working]
    if why := parse(lines):
        return blame(parse, lines, new or given), why
    # A new node may get the site's plugins and programs from a later role.
    if not (working and new and is_thorough):
        return [], ""
    state = [each.partition("=")[2] for each in lines if key_of(each) == "statesavelocation"]
    for line in new:
        if why := missing(line, Path(state[-1] if state else "/var/spool")):
            return [line], why
    # Where the working file fails too, the trial shows nothing.
    if (why := start(lines)) and not start(working):
        return blame(start, lines, new), why
    return [], ""


def main() -> None:
    request, path = json.load(sys.stdin), FOLDER / "slurm.conf"
    lines = request["text"].splitlines()
    working = path.read_text().splitlines() if path.exists() else []
    # A dry run may have no SLURM yet, and nowhere to write.
    if lines == working or not shutil.which("scontrol") or not os.access("/tmp", os.W_OK):
        return
    os.umask(0o022)
    keys = {str(key).lower() for key in request["keys"]}
    faulty, why = find_problem(lines, working, keys, request["is_thorough"])
    if why:
        # A value may be a password.
        named = [
            f"slurm_settings.{each.partition('=')[0]}" if key in keys else SETTINGS[key]
            for each in faulty
            for key in [key_of(each)]
        ]
        sys.exit(f"SLURM refuses {', '.join(named) or 'slurm.conf'}: {why}")


if __name__ == "__main__":
    main()
