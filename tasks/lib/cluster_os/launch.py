"""launch.py PATH [ARGUMENT...]: runs a role's package, or one of its modules, as `python -m` would.

Only that package and this library become importable, so a role's other files shadow no module.
"""

import runpy
import sys
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path


def load_package(folder: Path) -> None:
    """Imports the package in this folder under the folder's name, unless one has that name."""
    if folder.name not in sys.modules:
        spec = spec_from_file_location(folder.name, folder / "__init__.py")
        assert spec and spec.loader
        sys.modules[folder.name] = module_from_spec(spec)
        spec.loader.exec_module(sys.modules[folder.name])


def launch(path: Path) -> None:
    top = path = path.resolve()
    while (top.parent / "__init__.py").exists():
        top = top.parent
    load_package(Path(__file__).resolve().parent)
    load_package(top)
    name = ".".join(path.relative_to(top.parent).with_suffix("").parts)
    runpy.run_module(name, run_name="__main__")


if __name__ == "__main__":
    del sys.argv[0]
    launch(Path(sys.argv[0]))
