import pytest
from cluster_os.view import Node, View

from ..controller import cpus

LEVELS = ["x86_64_v2", "x86_64_v3", "x86_64_v4"]


@pytest.mark.parametrize(
    ("others", "defaults"),
    [
        ([("x86_64", 3)], LEVELS[1:]),
        ([("x86_64", 1)], LEVELS),
        ([("aarch64", 0)], ["x86_64", *LEVELS]),
    ],
)
def test_jobs_name_an_architecture_or_level_2_only_in_an_unlike_cluster(
    others: list[tuple[str, int]], defaults: list[str]
) -> None:
    nodes = [
        Node(str(at), "", "", values={"out": {}}, architecture=architecture, cpu_level=level)
        for at, (architecture, level) in enumerate([("x86_64", 3), *others])
    ]
    assert cpus.defaults_of(View(nodes[0], {node.id: node for node in nodes})) == defaults
