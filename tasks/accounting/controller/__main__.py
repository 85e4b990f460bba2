"""Without arguments, the controller. The verbs are for it, the playbook, the units and the hooks."""

import sys

from cluster_os.system import Failure

try:
    # The controller stays in every node's memory, so it does not import the verbs.
    if sys.argv[1:]:
        from .verbs import main

        main(sys.argv[1:])
    else:
        from .service import Accounting

        Accounting().run()
except (Failure, OSError) as failure:
    sys.exit(str(failure))
