from types import SimpleNamespace

import pytest

from ..controller.resize import amount, would_end_pods

NODE = {"status": {"capacity": {"cpu": "4"}, "allocatable": {"cpu": "2", "memory": "4194304Ki"}}}


def api_with(*requests):
    containers = [{"resources": {"requests": each} if each else {}} for each in requests]
    pods = [{"spec": {"containers": [each]}} for each in containers]
    return SimpleNamespace(call=lambda *_: NODE, items=lambda _: pods)


@pytest.mark.parametrize(
    ("text", "value"),
    [("250m", 0.25), ("2Gi", 2**31), ("1500M", 1.5e9), ("12e6", 12e6), ("1E", 1e18)],
)
def test_a_quantity_is_read_as_kubernetes_writes_it(text, value):
    assert amount(text) == value


def test_a_node_shrinks_only_once_its_pods_fit():
    api = api_with({"memory": "2Gi", "cpu": "1"}, {"memory": "1Gi", "cpu": "500m"}, None)
    assert would_end_pods(api, "one", 2, 3000)
    assert would_end_pods(api, "one", 3, 4000)
    assert not would_end_pods(api, "one", 2, 3200)


def test_a_full_node_may_grow():
    assert not would_end_pods(api_with({"memory": "9Gi", "cpu": "8"}), "one", 1, 5000)
