"""The command nbgrader. With --page or --run alone, it does one request of the hub's page "Class"."""

import sys

from .quick_start import skip_package_imports

skip_package_imports()
if sys.argv[1:] == ["--page"]:
    from .teacher import main
elif sys.argv[1:] == ["--run"]:
    from .long_work import main
else:
    from .command import main
main()
