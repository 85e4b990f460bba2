"""Without arguments, the controller. `unpack` is its helper for a restore, `sleep` a hook."""

import os
import sys

from cluster_os.view import read_view

from . import unpack
from .service import Backups
from .settings import reason_to_stay
from .versions import holders

os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
if sys.argv[1:2] == ["unpack"]:
    unpack.main(sys.argv[2])
elif sys.argv[1:] == ["sleep"]:
    view = read_view("backup")
    has_versions = holders.report_of(view.me).since and holders.holder(view) == view.me
    sys.exit(reason_to_stay(view) or ("it keeps the versions" if has_versions else None))
else:
    Backups().run()
