"""Without arguments, the controller. The verbs are for the role's playbooks and units."""

import json
import os
import sys
import time
from pathlib import Path

import decide
import gluster
import home_files
import homes
import units
from cluster_os.system import Failure, log
from cluster_os.view import read_view
from node import obstacle, read_state
from service import Shared
from system import MOUNT, NAME, SETTINGS, read_object
from view import view_of


def inspect() -> None:
    """Checks the settings on stdin. Debian and Ubuntu keep gsyncd in different folders."""
    paths = [*Path("/usr/lib").glob("*/glusterfs/gsyncd"), Path("/usr/libexec/glusterfs/gsyncd")]
    gsyncd = [str(path) for path in paths if path.exists()]
    print(json.dumps({"obstacle": obstacle(view_of(json.load(sys.stdin))), "gsyncd": gsyncd}))


def drain() -> None:
    """A server stays until the others have what it has."""
    is_logged = False
    while SETTINGS.exists() and gluster.SERVING.exists():
        view = view_of(read_object(SETTINGS), read_view(NAME))
        state = read_state(view)
        if view.nfs or not state.is_server or state.volume is None:
            return
        others = [each for each in state.volume.servers if each != view.address]
        if not others or not all(map(view.is_up, others)) or gluster.is_healed(state.volume):
            if not decide.is_usable(state.volume, [each for each in others if view.is_up(each)]):
                log(f"{MOUNT} stops without this node; see docs/cluster/shared.md")
            return
        if not is_logged:
            log(f"waiting until the other servers of {MOUNT} have all files")
            is_logged = True
        gluster.heal()
        time.sleep(5)


def main(words: list[str]) -> None:
    if os.getuid() == 0:
        os.umask(0o022)
    os.environ.update(LC_ALL="C", PATH="/usr/sbin:/usr/bin:/sbin:/bin")
    match words:
        case []:
            Shared().run(NAME)
        case ["inspect"]:
            inspect()
        case ["drain"]:
            drain()
        case ["stop"]:
            units.stop_all()
        case ["homes"]:
            homes.work(read_view(NAME).me.name)
        case ["restore"]:
            homes.restore_all()
        case ["stage", local, home, node, since_ns]:
            home_files.stage(Path(local), Path(home), node, int(since_ns))
        case ["place", home, node]:
            home_files.place(Path(home), node)
        case _:
            raise Failure("usage: run [inspect|drain|stop|homes|restore]")


try:
    main(sys.argv[1:])
except (Failure, OSError) as failure:
    sys.exit(str(failure))
