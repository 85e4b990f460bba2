import platform

import pytest

from ..notebook.cluster_kernel_choice import MINIMAL, default_kernel, takes_default

SHARED = ["cluster-os-physics", "cluster-os--r-stats", "cluster-os-demo"]


@pytest.mark.parametrize(
    ("shared", "groups", "language", "expected"),
    [
        (SHARED, ["choir", "physics"], "", "cluster-os-physics"),
        (SHARED, ["choir"], "", "cluster-os-demo"),
        (SHARED, ["stats"], "", "cluster-os--r-stats"),
        (SHARED, ["stats"], "python", "cluster-os-demo"),
        ([*SHARED, "cluster-os-science"], ["choir"], "", "cluster-os-science"),
        ([*SHARED, "cluster-os-science"], ["physics"], "", "cluster-os-physics"),
        (["cluster-os--r-stats"], [], "", "python3"),
    ],
)
def test_the_default(shared: list[str], groups: list[str], language: str, expected: str) -> None:
    assert default_kernel(shared, groups, language) == expected


@pytest.mark.parametrize(
    ("name", "shown", "version", "groups", "expected"),
    [
        ("python3", "Python 3", "3.9.1", [], True),
        ("python3", "Python 3", platform.python_version(), [], False),
        ("python3", "Python 3", platform.python_version(), ["physics"], True),
        ("python3", MINIMAL, "3.9.1", ["physics"], False),
        ("cluster-os-gone", "gone", "3.9.1", ["physics"], False),
    ],
)
def test_a_chosen_kernel_stays(
    name: str, shown: str, version: str, groups: list[str], expected: bool
) -> None:
    kernel = {"name": name, "display_name": shown}
    metadata = {"kernelspec": kernel, "language_info": {"version": version}}
    assert takes_default(metadata, "cluster-os-physics", groups) == expected
