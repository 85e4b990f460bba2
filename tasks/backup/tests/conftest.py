import atexit
import shutil
import tempfile
from pathlib import Path

from ..controller import settings

# Moves the role's folders, before other modules import their paths.
TOP = Path(tempfile.mkdtemp(prefix="backup-test-")).resolve()
TOP.chmod(0o755)
atexit.register(shutil.rmtree, TOP)
for name, value in list(vars(settings).items()):
    if isinstance(value, Path):
        setattr(settings, name, TOP / "node" / value.relative_to("/"))

from .machine import empty_repository, machine  # noqa: E402, F401
from .versions import room  # noqa: E402, F401
