"""Written by the role tools of Cluster-OS. A user's own configuration comes first.

A notebook's kernel records each cell in SQLite, which is slow in a shared home. The notebook itself
has the cells, so that history goes to the local disk. The history of `ipython` stays in the home."""

import os
import sys

_cache = f"/var/cache/cluster-os-users/{os.environ.get('USER', '.none')}"
if "ipykernel" in sys.modules and os.path.isdir(_cache) and os.stat(_cache).st_uid == os.getuid():
    os.makedirs(f"{_cache}/ipython", exist_ok=True)
    c = get_config()  # type: ignore[name-defined]  # noqa: F821
    c.HistoryManager.hist_file = f"{_cache}/ipython/history.sqlite"
