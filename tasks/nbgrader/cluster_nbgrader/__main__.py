"""The command nbgrader. With the word --page alone, it answers one request of the hub's page "Class"."""

import sys

from .quick_start import skip_package_imports

# jsonschema works without it, and its import takes half of the start.
sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]
if sys.argv[1:] == ["--page"]:
    skip_package_imports()
    from .teacher import main
else:
    from .command import main
main()
