"""cluster-os-kubernetes [serve] | stop | end-pods | leave | purge | snapshot
cluster-os-kubernetes rotate-keys | recover [SNAPSHOT [TOKEN_FILE]]"""

import os
import sys
from pathlib import Path

from cluster_os.system import Failure

from . import hooks, operations, poweroff, rotate
from .common import ROLE
from .service import Service


def main(words: list[str]) -> int:
    os.umask(0o022)
    match words:
        case [] | ["serve"]:
            Service().run(ROLE)
        case ["backup", verb, folder]:
            return hooks.backup(verb, Path(folder))
        case ["leave"] | ["maintenance", "leave", _]:
            operations.leave()
        case ["maintenance", step, scope]:
            hooks.maintenance(step, scope)
        case ["sleep"]:
            hooks.sleep()
        case ["stop"]:
            operations.stop()
        case ["end-pods"]:
            poweroff.end_pods()
        case ["purge"]:
            operations.purge()
        case ["snapshot"]:
            print(operations.snapshot())
        case ["rotate-keys"]:
            rotate.rotate_keys()
        case ["recover", *files] if len(files) <= 2:
            snapshot, token, *_ = (Path(f).resolve() if f else None for f in [*files, "", ""])
            operations.recover(snapshot, token)
        case _:
            print(__doc__, file=sys.stderr)
            return 2
    return 0


try:
    sys.exit(main(sys.argv[1:]))
except Failure as error:
    sys.exit(str(error))
