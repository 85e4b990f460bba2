"""Locks a file by one mount, breaks that mount's connections, and tries to write on."""

import fcntl
import os
import re
import subprocess
import sys
import time

here, there = sys.argv[1:]
folder = os.path.dirname(here)


def shell(script):
    return subprocess.run(script, shell=True, capture_output=True, text=True).stdout


file = os.open(here, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
fcntl.flock(file, fcntl.LOCK_EX)
os.write(file, b"first\n")
pid = shell(f"systemctl show -P MainPID {os.path.basename(folder)}").strip()
for port in re.findall(rf"\S:(\d+) +\S+:(?!24007)\d+ .*pid={pid},", shell("ss -Htnp")):
    shell(
        f"nft 'table inet cut {{ chain out {{ type filter hook output priority 0; "
        f"tcp sport {port} reject with tcp reset; }}; }}'"
    )
while subprocess.run(["ls", folder], capture_output=True).returncode == 0:
    time.sleep(0.1)
shell("nft delete table inet cut")
with open(there, "ab") as other:
    fcntl.flock(other, fcntl.LOCK_EX)
    while subprocess.run(["touch", f"{folder}/back"], capture_output=True).returncode:
        time.sleep(0.1)
    try:
        os.write(file, b"late\n")
        print("written")
    except OSError:
        print("refused")
