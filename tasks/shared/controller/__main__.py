"""Without arguments, the controller. The verbs are for the role's playbooks and units."""

import json
import os
import sys
from pathlib import Path

from cluster_os.system import Failure
from cluster_os.view import read_view

from . import catch_up, home_files, homes, hooks, rivals, units, upkeep
from .mover import Mover
from .node import obstacle
from .service import Shared
from .system import NAME, read_settings
from .view import view_of


def inspect() -> None:
    """Checks the settings on stdin. Debian and Ubuntu keep gsyncd in different folders."""
    paths = [*Path("/usr/lib").glob("*/glusterfs/gsyncd"), Path("/usr/libexec/glusterfs/gsyncd")]
    gsyncd = [str(path) for path in paths if path.exists()]
    print(json.dumps({"obstacle": obstacle(view_of(json.load(sys.stdin))), "gsyncd": gsyncd}))


def main(words: list[str]) -> None:
    if os.getuid() == 0:
        os.umask(0o022)
    os.environ.update(LC_ALL="C", PATH="/usr/sbin:/usr/bin:/sbin:/bin")
    match words:
        case []:
            Shared().run(NAME)
        case ["inspect"]:
            inspect()
        case ["maintenance", step, scope]:
            hooks.maintenance(step, scope)
        case ["sleep"]:
            hooks.sleep()
        case ["backup", verb, _]:
            hooks.backup(verb)
        case ["disk", verb]:
            hooks.disk(verb)
        case ["stop"]:
            units.stop_all()
        case ["homes"]:
            Mover(read_view(NAME).me.name).run()
        case ["catch-up", other]:
            print(catch_up.run(other))
        case ["rivals"]:
            print(json.dumps(rivals.repair()))
        case ["upkeep", *chores]:
            print("short" if upkeep.work(view_of(read_settings()), chores) else "done")
        case ["restore"]:
            homes.restore_all()
        case ["stage", local, home, node, since_ns]:
            home_files.stage(Path(local), Path(home), node, int(since_ns))
        case ["place", home, node]:
            home_files.place(Path(home), node)
        case _:
            raise Failure("usage: run [inspect|stop|homes|restore]")


try:
    main(sys.argv[1:])
except (Failure, OSError) as failure:
    sys.exit(str(failure))
