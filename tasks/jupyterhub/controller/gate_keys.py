"""The SSH keys that open a user's account, for the gate. Files are opened as that user."""

import hashlib
from contextlib import suppress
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
APPEND = 'umask 077; test -z "$(tail -c1 "$1" 2>/dev/null)" || echo >>"$1"; cat >>"$1"'
# The role users names the files, with their time.
ASIDE = 'for f in "$HOME"/.ssh/authorized_keys.set-aside-*; do test ! -s "$f" || echo "$f"; done'
MAX_ASIDE = 20


def paths_of(account: Account, source: str) -> list[str]:
    if source == "aside":
        return as_user(account, "sh", "-c", ASIDE, limit_s=LIMIT_S).splitlines()[::-1][:MAX_ASIDE]
    return [str(Path(account.pw_dir, FILES[source].format(account.pw_name)))]


def lines_of(account: Account, path: str) -> dict[int, str]:
    """By line number, without comments."""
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
    for source in (*FILES, "aside"):
        for path in paths_of(account, source):
            try:
                keys += [row_of(account, source, *each) for each in lines_of(account, path).items()]
            except Refusal as error:
                keys.append({"source": source, "error": str(error)})
    return keys


def row_of(account: Account, source: str, at: int, line: str) -> dict[str, str]:
    text = as_user(account, "ssh-keygen", "-lf", "-", stdin=line, codes=(0, 255))
    text = text.replace(" no comment (", " (")[:200] or f"line {at}: not a valid key"
    return {"source": source, "id": id_of(line), "text": text}


def find(account: Account, source: str, key_id: str) -> dict[str, dict[int, str]]:
    """The key's lines, by file."""
    found: dict[str, dict[int, str]] = {}
    for path in paths_of(account, source):
        # The page has shown why a file cannot be read.
        with suppress(Refusal):
            for at, line in lines_of(account, path).items():
                if id_of(line) == key_id:
                    found.setdefault(path, {})[at] = line
    if not found:
        raise Refusal("That key is no longer there.")
    return found


def delete_from_home(account: Account, source: str, key_id: str) -> None:
    for path, lines in find(account, source, key_id).items():
        script = ";".join(f"{at}d" for at in lines)
        as_user(account, "sed", "-i", "--follow-symlinks", script, path, limit_s=LIMIT_S)


def restore(account: Account, key_id: str) -> None:
    """Moves a key that a reset has set aside into the home's authorized_keys."""
    line = next(e for lines in find(account, "aside", key_id).values() for e in lines.values())
    (path,) = paths_of(account, "home")
    as_user(account, "sh", "-c", APPEND, "sh", path, stdin=f"{line}\n", limit_s=LIMIT_S)
    delete_from_home(account, "aside", key_id)
