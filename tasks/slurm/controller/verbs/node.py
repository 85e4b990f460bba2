"""A node as `scontrol show node` prints it."""

import re
from dataclasses import dataclass

from cluster_os.system import run

from ..slurm import ask, parse_nodes


@dataclass(frozen=True)
class Shown:
    line: str

    def field(self, key: str) -> str:
        """With `(null)` as empty, and without the sockets of a GPU."""
        found = re.search(rf"(?:^| ){key}=(\S*)", self.line)
        return re.sub(r"\(null\)|\(S:[^)]*\)", "", found[1]) if found else ""

    def items(self, key: str) -> list[str]:
        return items_of(self.field(key))

    @property
    def name(self) -> str:
        return self.field("NodeName")

    @property
    def reason(self) -> str:
        """A node that is resumed while it has a job keeps its old reason, which does not count."""
        is_out = re.search("DRAIN|DOWN|FAIL", self.field("State"))
        return parse_nodes(self.line)[0].reason if is_out else ""


def items_of(text: str) -> list[str]:
    return sorted(filter(None, text.split(",")))


def show_node(name: str) -> Shown:
    return Shown(ask("scontrol", "--oneliner", "show", "node", name).strip())


def show_nodes() -> list[Shown]:
    return [Shown(line) for line in run("scontrol", "--oneliner", "show", "nodes").splitlines()]


def update(name: str, *settings: str) -> None:
    run("scontrol", "update", f"NodeName={name}", *settings)
