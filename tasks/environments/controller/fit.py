"""Which of the installed environments this node's CPU can run."""

from contextlib import suppress

from cluster_os.system import write_file

from . import cpu
from .common import ENVS, RUN
from .image import OF_DATA
from .install import module_key
from .own import module_name

# Lines of `MODULE LEVEL` and `PATH LEVEL`, for SLURM's cli_filter.lua.
LEVELS = RUN / "cpu-levels-v1"
NAMES_SHOWN = 4


class Fit:
    def __init__(self) -> None:
        # This node's; 0 on another architecture.
        self.level = 0
        # By NAME/VERSION.
        self._built: dict[str, cpu.Built] = {}
        self._images: dict[str, str] = {}

    def update(self, images: dict[str, str], defaults: dict[str, str]) -> None:
        """`images`: those that are installed, by NAME/VERSION. Each is read once."""
        self._built = {
            k: each for k, each in self._built.items() if images.get(k) == self._images[k]
        }
        self._images = images
        for key in images.keys() - self._built.keys():
            with suppress(OSError):
                self._built[key] = cpu.Built() if OF_DATA in key else cpu.inspect(ENVS / key)
        keys = {module_name(name): f"{name}/{version}" for name, version in defaults.items()}
        keys |= {word: key for key in images for word in (module_key(key), str(ENVS / key))}
        levels = {word: self.of(key).level for word, key in sorted(keys.items())}
        write_file(LEVELS, "".join(f"{w} {n}\n" for w, n in levels.items() if n > 1), 0o644)

    def of(self, key: str) -> cpu.Built:
        return self._built.get(key, cpu.Built())

    def unmet(self) -> dict[str, int]:
        """The levels of the versions that cannot run here."""
        return {key: each.level for key, each in self._built.items() if 0 < self.level < each.level}

    def status(self, defaults: dict[str, str]) -> str:
        unmet = self.unmet()
        names = [module_name(n) for n, version in defaults.items() if f"{n}/{version}" in unmet]
        if not names:
            return ""
        more = f" and {len(names) - NAMES_SHOWN} more" if len(names) > NAMES_SHOWN else ""
        listed = ", ".join(names[:NAMES_SHOWN]) + more
        return f"its CPU (x86-64 level {self.level}) cannot run {listed}; see: cluster-os env show {names[0]}"
