"""A temporary folder among the teachers' files, which every node sees."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory


@contextmanager
def scratch_folder(root: str) -> Iterator[Path]:
    with TemporaryDirectory(prefix="tmp_", dir=root, ignore_cleanup_errors=True) as name:
        folder = Path(name)
        folder.chmod(0o2770)
        yield folder
