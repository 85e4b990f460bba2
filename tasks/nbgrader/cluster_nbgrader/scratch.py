"""A temporary folder among the teachers' files, which every node sees."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

# Renaming a folder waits until no node has its name cached, unless that begins so: decision 0036.
STAGED = ".cluster-os-staged-"


@contextmanager
def scratch_folder(root: str) -> Iterator[Path]:
    with TemporaryDirectory(prefix="tmp_", dir=root, ignore_cleanup_errors=True) as name:
        folder = Path(name)
        folder.chmod(0o2770)
        yield folder
