"""What a version leaves out, and the scan that measures the files before a pass."""

import fnmatch
import os
import re
import subprocess
from collections import Counter
from collections.abc import Sequence

from ..settings import Say
from .plan import Scope, Sizes

# Folders of these names, at any depth.
CACHES = ("__pycache__", ".cache")
SOFTWARE = (
    *("site-packages", "node_modules", ".npm", ".vscode-server", "*-linux-gnu-library"),
    *(".conda", "anaconda3", "miniconda3", "miniforge3"),
)
TRASH = ".local/share/Trash"
YIELDING = ("ionice", "-c3", "nice", "-n19")
# restic's record of a file, compressed.
ENTRY_BYTES = 200
IS_SOFTWARE = re.compile(
    b"/(?:%b)/" % "|".join(re.escape(e).replace(r"\*", "[^/]*") for e in SOFTWARE).encode()
)


def literal(path: str) -> str:
    """As a pattern of restic or of find."""
    return re.sub(r"[][\\*?]", r"\\\g<0>", path)


def options_for(scope: Scope, top: str, exclude: Sequence[str]) -> list[str]:
    below = [*exclude, f"home/*/{TRASH}", *map(literal, scope.without)]
    names = CACHES if scope.has_software else CACHES + SOFTWARE
    patterns = [*names, *(f"{literal(top)}/{each}" for each in below)]
    limit = [f"--exclude-larger-than={scope.max_file_bytes}"] * bool(scope.max_file_bytes)
    return [*(f"--exclude={each}" for each in patterns), *limit]


def scan(source: str, exclude: Sequence[str], say: Say) -> Sizes:
    """A sparse file counts whole, as restic would read it whole."""
    tops = [e for e in os.listdir(source) if not any(fnmatch.fnmatch(e, x) for x in exclude)]
    tests = [word for name in CACHES for word in ("-o", "-name", name)]
    tests += ["-o", "-regex", f"./home/[^/]*/{TRASH}"]
    action = ["(", *tests[1:], ")", "-prune", "-o", "-printf", r"%s %h/\0"]
    command = [*YIELDING, "find", *(f"./{each}" for each in tops), *action]
    sizes: Sizes = Counter()
    if not tops:
        return sizes
    # It fails for each file that vanishes meanwhile.
    with subprocess.Popen(
        command, cwd=source, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as child:
        try:
            rest, count = b"", 0
            while child.stdout and (data := os.read(child.stdout.fileno(), 2**20)):
                *rows, rest = (rest + data).split(b"\0")
                add(rows, sizes)
                count += len(rows)
                say(f"measuring {count} files")
        finally:
            child.kill()
    return sizes


def add(rows: list[bytes], sizes: Sizes) -> None:
    last, top, is_software = b"", "", False
    for row in rows:
        digits, _, folder = row.partition(b" ")
        if folder != last:
            last, is_software = folder, bool(IS_SOFTWARE.search(folder))
            parts = folder.split(b"/", 3)[1:-1]
            top = os.fsdecode(b"/".join(parts[: 2 if parts[:1] in ([b"home"], [b"groups"]) else 1]))
        size = int(digits)
        # The folders that hold the homes belong to nobody, and cannot be left out.
        if top not in ("", "home", "groups"):
            sizes[top, is_software, max(size - 1, 0).bit_length()] += size + ENTRY_BYTES
