"""Leaves out imports that take seconds, for programs that need only parts of nbgrader."""

import sys
from importlib import import_module
from importlib.util import find_spec, module_from_spec


def skip_package_imports() -> None:
    """Call it first. The package nbgrader itself would import all of Jupyter's server."""
    spec = find_spec("nbgrader")
    assert spec
    package = sys.modules["nbgrader"] = module_from_spec(spec)
    vars(package)["__version__"] = import_module("nbgrader._version").__version__
    # jsonschema works without it.
    sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]
