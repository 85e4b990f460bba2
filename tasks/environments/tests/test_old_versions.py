import time

import pytest

from ..controller.cluster import Cluster
from ..controller.report import Reports
from ..controller.service import Service


@pytest.mark.parametrize(
    ("setting", "days", "is_due"), [({}, 6, False), ({}, 8, True), ({"replaced_days": 1}, 2, True)]
)
def test_a_replaced_version_stays_for_a_week_or_as_set(setting, days, is_due):
    listed = {"x": [{"version": "b" * 10}]}
    wanted = {"node": "n1", "artifacts": "/", "variables": {}, "environments": listed}
    service, key = Service(), f"x/{'a' * 10}"
    service.dropped = {key: time.time() - days * 86400}
    assert service.is_due(Cluster(wanted | setting, {}, Reports()), key) == is_due
