"""The end time, and the unit that restarts the PC then."""

import json
import time
from datetime import datetime, timedelta, tzinfo
from pathlib import Path

from cluster_os import live
from cluster_os.system import invocation, read_json, run, succeeds, write_file
from cluster_os.times import local_zone, parse_time

from . import terms

# `until`, and by the monotonic clock when it was `set` and the `deadline` of the running `unit`.
STATE = live.FOLDER / "ending-v1.json"
PROGRAM = Path(__file__).resolve().parents[1] / "end"
MAX_DRIFT_S = 3


def end_of(until: str, set_s: float, zone: tzinfo) -> int | None:
    """The first such time after `set_s`. None without an end, and for a date before `set_s`."""
    if until == "none":
        return None
    if " " in until:
        end = parse_time(until, zone)
    else:
        hour, minute = map(int, until.split(":"))
        end = datetime.fromtimestamp(set_s, zone).replace(
            hour=hour, minute=minute, second=0, microsecond=0
        )
        end += timedelta(days=end.timestamp() <= set_s)
    return int(end.timestamp()) if end.timestamp() > set_s else None


def start_countdown(seconds: float) -> str:
    """A timer unit would start again at each reload of systemd."""
    unit = f"cluster-os-live-end-{time.monotonic_ns()}.service"
    options = ["--collect", f"--unit={unit}", "--property=OOMScoreAdjust=-1000"]
    run("systemd-run", *options, PROGRAM, f"{max(seconds, 0):.0f}")
    return unit


def keep(until: str) -> int | None:
    """Returns the end. It is computed again each time, as the clock may have been corrected."""
    state, now, uptime = read_json(STATE) or {}, time.time(), time.monotonic()
    if state.get("until") != until:
        state |= {"until": until, "set": uptime}
    end = end_of(until, now - (uptime - state["set"]), local_zone())
    deadline, before = 0 if end is None else uptime + end - now, state.get("unit", "")
    has_moved = abs(deadline - state.get("deadline", 0)) > MAX_DRIFT_S
    if has_moved or (end is not None and not invocation(before)):
        state |= {"deadline": deadline, "unit": "" if end is None else start_countdown(end - now)}
        if before:
            succeeds("systemctl", "stop", before)
    write_file(STATE, json.dumps(state))
    terms.write("until", until)
    return end
