"""Prints the path of the environment role.tools, or fails with the reason why it is missing."""

import json
import os
import sys

REPORT = "/run/cluster-os-environments/roles.json"
SERVICE = "/etc/systemd/system/cluster-os-environments.service"
WAITING = "conda, micromamba and Apptainer wait for"
OFFLINE = "without internet, add it as a packed file: docs/operate/software.md"


def locate() -> tuple[str, str]:
    """Its path, or else the reason why there is none."""
    if not os.path.exists(SERVICE):
        return "", f"{WAITING} the role environments, which is not on here"
    try:
        with open(REPORT) as file:
            state = json.load(file).get("tools", {})
    except FileNotFoundError:
        state = {}
    if state.get("prefix"):
        return state["prefix"], ""
    note = " ".join(str(state.get("note") or "about to build").split())[:300]
    advice = f"; {OFFLINE}" if state.get("failed") else ""
    return "", f"{WAITING} the environment role.tools ({note}){advice}"


if __name__ == "__main__":
    prefix, reason = locate()
    if reason:
        sys.exit(reason)
    print(prefix)
