"""The SSH keys that open a user's account, for the gate. Files are opened as that user."""

import hashlib
from pathlib import Path

from cluster_os.system import Refusal

from .gate_users import Account, as_user

# As in AuthorizedKeysFile of the role users; relative to the home.
FILES = {
    "hub": "/etc/ssh/cluster-os-own-keys/{}",
    "home": ".ssh/authorized_keys",
    "operator": "/etc/ssh/cluster-os-keys/{}",
}
MAX_KEYS, MAX_BYTES, LIMIT_S = 50, 2**16, 20
# The dots keep blank lines at both ends, and so the line numbers.
READ = f'printf .; test ! -e "$1" || head -c {MAX_BYTES + 1} "$1" && printf .'


def path_of(account: Account, source: str) -> str:
    return str(Path(account.pw_dir, FILES[source].format(account.pw_name)))


def lines_of(account: Account, source: str) -> dict[int, str]:
    """By line number, without comments."""
    path = path_of(account, source)
    text = as_user(account, "sh", "-c", READ, "sh", path, limit_s=LIMIT_S)[1:-1]
    numbered = enumerate(text.split("\n"), 1)
    lines = {at: line for at, line in numbered if line.lstrip(" \t\r")[:1] not in ("", "#")}
    if len(lines) > MAX_KEYS or len(text.encode()) > MAX_BYTES:
        raise Refusal(f"{path} has over {MAX_KEYS} keys or {MAX_BYTES // 1024} KiB")
    return lines


def id_of(line: str) -> str:
    return hashlib.sha256(line.encode()).hexdigest()


def listed(account: Account) -> list[dict[str, str]]:
    """Each has its `source`, and either `id` and `text`, or the `error` of a whole file."""
    keys = []
    for source in FILES:
        try:
            for at, line in lines_of(account, source).items():
                text = as_user(account, "ssh-keygen", "-lf", "-", stdin=line, codes=(0, 255))
                text = text.replace(" no comment (", " (")[:200] or f"line {at}: not a valid key"
                keys.append({"source": source, "id": id_of(line), "text": text})
        except Refusal as error:
            keys.append({"source": source, "error": str(error)})
    return keys


def find(account: Account, source: str, key_id: str) -> list[int]:
    if found := [at for at, line in lines_of(account, source).items() if id_of(line) == key_id]:
        return found
    raise Refusal("That key is no longer there.")


def delete_from_home(account: Account, key_id: str) -> None:
    script = ";".join(f"{at}d" for at in find(account, "home", key_id))
    path = path_of(account, "home")
    as_user(account, "sed", "-i", "--follow-symlinks", script, path, limit_s=LIMIT_S)
