"""Without arguments, the controller. With VERB FOLDER, the backup hook.

With `remains NAME...`, it prints what a reset leaves of these accounts, for the user commands.
"""

import json
import os
import sys
from pathlib import Path

from cluster_os import wire
from cluster_os.system import NOT_HERE, Failure, read_json, write_file

from .service import SOCKET, Logins


def exchange(records: object) -> object:
    with wire.request_here(SOCKET, {"ask": "exchange"}) as controller:
        controller.result()
        controller.send({"done": records})
        return controller.result()


def remains(name: str) -> object:
    with wire.request_here(SOCKET, {"ask": "remains", "user": name}) as controller:
        return controller.result()


def hook(verb: str, file: Path) -> None:
    if verb == "save":
        write_file(file, json.dumps(exchange({})))
    elif verb in ("prepare", "load"):
        exchange(read_json(file))


os.umask(0o022)
os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
if len(sys.argv) == 1:
    Logins().run()
try:
    if sys.argv[1] == "remains":
        print(json.dumps({name: remains(name) for name in sys.argv[2:]}))
    else:
        hook(sys.argv[1], Path(sys.argv[2], "credentials-v1.json"))
except (FileNotFoundError, ConnectionRefusedError):
    sys.exit(NOT_HERE)
except (Failure, OSError) as error:
    sys.exit(str(error))
