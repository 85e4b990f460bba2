"""The command nbgrader. With --page or --run alone, it does one request of the hub's page "Class"."""

import sys

from .quick_start import skip_package_imports

# jsonschema works without it, and its import takes half of the start.
sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]
if sys.argv[1:] == ["--page"]:
    skip_package_imports()
    from .teacher import main
elif sys.argv[1:] == ["--run"]:
    from .long_work import main
else:
    from .command import main
main()
