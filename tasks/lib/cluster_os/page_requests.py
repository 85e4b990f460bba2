"""For programs that the hub's gate runs as a user: one JSON request, and one answer."""

import json
import os
import sys
from collections.abc import Callable, Mapping

from .system import Failure

# The fields of a form.
Request = dict[str, str]


def serve(actions: Mapping[str, Callable[[Request], object]]) -> None:
    os.umask(0o002)
    request = json.load(sys.stdin)
    try:
        reply = {"answer": actions[request["action"]](request)}
    except (Failure, OSError) as error:
        reply = {"refused": str(error)}
    print(json.dumps(reply))
