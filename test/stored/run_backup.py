"""run_backup.py CHECKOUT save|recover: runs that checkout's backup code with restic and a real agent.

There is no mesh here, so the one role's hook is called directly.
"""

import inspect
import json
import os
import sys
from importlib import import_module
from pathlib import Path

ROLE = Path(sys.argv[1], "tasks/backup")
# Up to 1.1, the controller is not a package.
PACKAGE = "backup.controller." if (ROLE / "controller/__init__.py").exists() else ""
sys.path[:0] = [str(ROLE.parent if PACKAGE else ROLE / "controller"), str(ROLE.parent / "lib")]

from cluster_os.system import write_file  # noqa: E402
from cluster_os.view import Node, View  # noqa: E402

parts, recover, restic, save, settings = (
    import_module(PACKAGE + name) for name in ("parts", "recover", "restic", "save", "settings")
)
RUN, STATE, Target = settings.RUN, settings.STATE, settings.Target

TOP, SHARED, ARTIFACTS = Path("/run/stored"), Path("/run/shared"), Path("/run/artifacts")
THESIS = SHARED / "thèse/one.tex"
HOOK = f"""#!/bin/sh
case $1 in
  folder | source) echo '{json.dumps({"path": str(SHARED)})}' ;;
  save) mkdir -p $2; echo rows >$2/dump ;;
  load) cp $2/dump /run/loaded ;;
esac
"""

for folder in (RUN, STATE, SHARED, ARTIFACTS):
    folder.mkdir(parents=True)
write_file(Path("/run/hook"), HOOK, 0o755)
me = Node("1", "node1", "")
view = View(me, {"1": me}, hooks={"data": {"backup": "/run/hook"}})
restic.check_mounted = lambda _: None
parts.exchange = lambda *words: parts.run_hook(*words) is not None

if sys.argv[2] == "save":
    THESIS.parent.mkdir()
    write_file(THESIS, "chapter one", 0o640)
    os.utime(THESIS, (1e9, 1e9))
    (SHARED / "link").symlink_to("thèse")
    write_file(STATE / "artifact-folder", str(ARTIFACTS))
    target = Target(**json.loads((TOP / "recovery.json").read_text())["target"])
    with restic.opened(target, may_create=True) as repository:
        given = {"view": view, "target": target, "repository": repository, "say": print}
        print(save.back_up(*(given[name] for name in inspect.signature(save.back_up).parameters)))
else:
    with restic.opened(Target(**json.loads((TOP / "target.json").read_text()))) as repository:
        backup = recover.chosen(repository.backups(), "")
        write_file(TOP / "recovered.yml", recover.prepare(view, repository, backup, print)["config"])
        assert recover.load(lambda: view, repository, backup, print) == 0
    assert (SHARED / "link/one.tex").read_text() == "chapter one"
    assert (THESIS.stat().st_mode & 0o777, THESIS.stat().st_mtime) == (0o640, 1e9)
    assert Path("/run/loaded").read_text() == "rows\n"
