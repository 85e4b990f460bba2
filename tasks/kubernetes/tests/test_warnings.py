import time
from types import SimpleNamespace

import pytest
from controller import pki
from controller.service import Service


@pytest.mark.parametrize(("days_left", "count"), [(29, 1), (31, 0)])
def test_certificates_that_were_not_renewed_warn_30_days_ahead(days_left, count):
    member = SimpleNamespace(issued=time.time() - (pki.DAYS - days_left) * 86400, is_server=False)
    report = Service.protection(SimpleNamespace(member=member, snapshot_failure=""), "node1")
    assert ["under 30 days" in each["what"] for each in report["warnings"]] == [True] * count
