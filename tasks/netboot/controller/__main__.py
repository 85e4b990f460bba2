"""The serving node's part of `cluster-os netboot`."""

import json
import os
import sys

from cluster_os.system import Failure

from . import files, finding, machines, serve

os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
try:
    match sys.argv[1:]:
        case ["missing", wanted]:
            print(json.dumps(files.missing(json.loads(wanted))))
        case ["check", address]:
            serve.interface_of(address)
        case ["busy"]:
            print(json.dumps(machines.Room(serve.RUN).busy()))
        case ["start", address, seconds, *mode]:
            serve.start(address, int(seconds), mode)
        case ["serve", address, seconds, *mode]:
            serve.serve(address, int(seconds), has_image=mode != ["sticks"])
        case ["find"]:
            print("\n".join(finding.find(finding.broadcast_addresses(), serve.PORT)))
        case ["stop"]:
            serve.stop()
        case ["list"]:
            print(json.dumps(serve.listed()))
        case ["accept", fingerprint, sealed]:
            machines.Room(serve.running_folder()).accept(fingerprint, sealed)
        case _:
            sys.exit("usage: run missing|check|busy|start|serve|find|stop|list|accept")
except (Failure, OSError) as failure:
    sys.exit(str(failure))
