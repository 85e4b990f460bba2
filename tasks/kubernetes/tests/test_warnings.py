import time
from types import SimpleNamespace

import pytest

from ..controller import pki
from ..controller.api import refusals_of
from ..controller.service import Service


@pytest.mark.parametrize(("days_left", "count"), [(29, 1), (31, 0)])
def test_certificates_that_were_not_renewed_warn_30_days_ahead(days_left, count):
    member = SimpleNamespace(issued=time.time() - (pki.DAYS - days_left) * 86400, is_server=False)
    service = SimpleNamespace(member=member, snapshot_failure="", refusals=[])
    report = Service.protection(service, "node1")
    assert ["under 30 days" in each["what"] for each in report["warnings"]] == [True] * count


def test_a_ready_node_warns_of_pressure_and_of_a_cordon():
    conditions = [
        {"type": "Ready", "status": "True"},
        {"type": "DiskPressure", "status": "True"},
        {"type": "MemoryPressure", "status": "False"},
    ]
    found = refusals_of({"spec": {"unschedulable": True}, "status": {"conditions": conditions}})
    assert [each["what"].split(": ")[-1] for each in found] == ["DiskPressure", "it is cordoned"]
    assert refusals_of({"spec": {}, "status": {"conditions": conditions[::2]}}) == []
