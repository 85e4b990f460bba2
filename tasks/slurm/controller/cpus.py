"""The nodes' architectures and x86-64 levels, as SLURM's features."""

from pathlib import Path

from cluster_os.system import write_file
from cluster_os.view import Node, View


def features_of(node: Node) -> list[str]:
    levels = [f"x86_64_v{level}" for level in range(2, node.cpu_level + 1)]
    return [node.architecture, *levels] if node.architecture else []


def defaults_of(view: View) -> list[str]:
    """The features that cli_filter.lua may add to a job that is submitted here."""
    nodes = [node for node in view.nodes.values() if node.values or node.id == view.me.id]
    known = [features_of(node) for node in nodes if node.architecture]
    own = view.me.architecture
    found = [own] if own and any(own not in each for each in known) else []
    for feature in ("x86_64_v2", "x86_64_v3", "x86_64_v4"):
        # A machine that lacks it may join while the job waits. Few lack level 2.
        if feature != "x86_64_v2" or any(feature not in each for each in known):
            found.append(feature)
    return found


def write(folder: Path, view: View) -> None:
    files = {"features.d/cpu": features_of(view.me), "cpu-defaults-v1": defaults_of(view)}
    for name, lines in files.items():
        write_file(folder / name, "".join(f"{line}\n" for line in lines), 0o644)
