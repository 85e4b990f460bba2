"""Logs in to all hosts of BENCH_HOSTS at once and runs `true`: what SSH alone costs a row."""
import json
import os
import subprocess
import sys


def log_in(host):
    options = {
        # That of ssh2; the default of OpenSSH takes several times as long.
        "KexAlgorithms": "curve25519-sha256",
        "Port": host["ssh_port"],
        "User": host["ssh_user"],
        "IdentityFile": host["ssh_key"],
        "UserKnownHostsFile": host["ssh_known_hosts_file"],
        "StrictHostKeyChecking": host["ssh_strict_host_key_checking"],
    }
    words = [f"-o{name}={value}" for name, value in options.items()]
    return subprocess.Popen(["ssh", "-n", *words, host["ssh_hostname"], "true"])


with open(os.environ["BENCH_HOSTS"]) as listed:
    logins = [log_in(host["data"]) for host in json.load(listed)]
sys.exit(max(abs(login.wait()) for login in logins))
