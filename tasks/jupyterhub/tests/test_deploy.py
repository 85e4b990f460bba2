import pytest
from cluster_os.system import run
from deploy import protection


@pytest.mark.parametrize(("days", "count"), [(29, 1), (31, 0)])
def test_a_sites_certificate_warns_30_days_ahead(days, count):
    command = (
        f"openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=hub -days {days}"
    )
    warnings = protection({"certificate": run(*command.split())})["warnings"]
    assert ["cluster-os config seal" in each["fix"] for each in warnings] == [True] * count
