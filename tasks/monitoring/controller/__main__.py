"""Without arguments, the controller. Else `cluster-os monitoring`, or the row of the self-test."""

import sys

from cluster_os import selftest
from cluster_os.system import Failure

from . import commands
from .service import Monitoring


def main(words: list[str]) -> None:
    as_json = "--json" in words
    match [word for word in words if word != "--json"]:
        case []:
            Monitoring().run()
        case ["selftest"]:
            selftest.main({"monitoring": commands.check_nodes})
        case ["history"]:
            commands.show_history(as_json)
        case ["alerts"]:
            commands.show_alerts(as_json)
        case ["test"]:
            commands.send_test()
        case _:
            raise Failure("usage: cluster-os monitoring history|alerts|test")


try:
    main(sys.argv[1:])
except Failure as failure:
    sys.exit(str(failure))
