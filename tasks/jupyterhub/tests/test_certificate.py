"""The hub's authority, the choice of a certificate, and renewals by ACME."""

import time
from pathlib import Path
from typing import Any

import pytest
from cluster_os.system import Failure, run

from ..controller import acme, certificate
from ..controller.authority import DAY_S, Authority, validity
from ..controller.deploy import restart_digest

SETTINGS = {"names": ["physics.local"], "addresses": ["10.0.0.1"], "certificate": ""}
ORDER = {"name": "hub.test", "domain": "", "acme_dns": "", "acme_account": ""}
ORDER |= {"acme": {"server": "https://acme.test", "request": "1"}}


@pytest.fixture(autouse=True)
def secrets(monkeypatch: pytest.MonkeyPatch) -> dict[str, dict[str, str]]:
    stored: dict[str, dict[str, str]] = {}

    class Secret:
        def __init__(self, name: str) -> None:
            self.name, self.data = name, stored.get(name, {})

        def write(self, data: dict[str, str]) -> None:
            self.data = stored[self.name] = data

    for module in (certificate, acme):
        monkeypatch.setattr(module, "Secret", Secret)
    monkeypatch.setattr(acme, "wake", lambda: None)
    return stored


def verify(authority: Authority, name: str, folder: Path) -> None:
    (folder / "ca").write_text(authority.certificate)
    run(
        "openssl", "verify", "-x509_strict", "-CAfile", folder / "ca", stdin=authority.issue([name])
    )


@pytest.mark.parametrize(
    ("names", "permitted", "refused"),
    [
        (["hub.test", "10.0.0.1"], ["*.hub.test", "10.0.0.9"], ["myhub.test", "10.0.1.1", "test"]),
        (["hub.test"], ["hub.test"], ["10.0.0.1"]),
        (["10.0.0.1"], ["10.0.0.1"], ["bank.test"]),
    ],
)
def test_the_authority_signs_only_for_the_cluster(
    names: list[str], permitted: list[str], refused: list[str], tmp_path: Path
) -> None:
    authority = Authority.create(names)
    for name in permitted:
        verify(authority, name, tmp_path)
    for name in refused:
        with pytest.raises(Failure):
            verify(authority, name, tmp_path)


def test_a_new_node_changes_neither_the_authority_nor_the_pod() -> None:
    first = certificate.certificate(SETTINGS, {}, "")
    assert certificate.certificate(SETTINGS, first, "") == {}
    grown = SETTINGS | {"addresses": ["10.0.0.1", "10.0.0.2", "10.9.9.9"]}
    second = certificate.certificate(grown, first, "")
    assert second["authority.crt"] == first["authority.crt"]
    assert second["names"] == "10.0.0.1 10.0.0.2 physics.local"
    digests = {restart_digest(each | {"settings.json": "{}"}) for each in (first, second)}
    assert len(digests) == 1


def test_a_new_name_gets_a_new_authority_and_the_old_name_its_old_one() -> None:
    first = certificate.certificate(SETTINGS, {}, "")
    renamed = certificate.certificate(SETTINGS | {"names": ["hub.test"]}, first, "")
    assert renamed["authority.crt"] != first["authority.crt"]
    assert certificate.certificate(SETTINGS, renamed, "")["authority.crt"] == first["authority.crt"]


def test_the_certificate_of_release_1_1_is_replaced_and_its_authority_retired() -> None:
    stored = {"tls.pem": "old", "names": "10.0.0.1 physics.local", "issued": str(int(time.time()))}
    changes = certificate.certificate(SETTINGS, stored, "")
    assert {"retired", "tls.pem", "authority.crt"} <= changes.keys()
    assert "retired" not in certificate.certificate(SETTINGS, {}, "")


def attempt(renewal: Any) -> None:
    renewal.start_if_due()
    if renewal._thread:
        renewal._thread.join()


def test_a_renewal_begins_at_half_time_warns_and_succeeds_after_a_summer(
    monkeypatch: pytest.MonkeyPatch, secrets: dict[str, dict[str, str]]
) -> None:
    authority, calls, is_down = Authority.create(["hub.test"]), [], False

    def certbot(order: dict[str, Any], accounts: dict[str, str]) -> str:
        calls.append(dict(accounts))
        accounts["key.json"] = "account"
        if is_down:
            raise Failure("the server is down")
        return authority.issue(order["names"])

    monkeypatch.setattr(acme, "certbot", certbot)
    first = acme.Renewal()
    assert first.load(ORDER) == ""
    attempt(first)
    start, end = validity(pem := first.load(ORDER))
    attempt(first)
    assert (calls, first.result()) == ([{}], {"request": "1"})

    is_down, successor = True, acme.Renewal()
    monkeypatch.setattr(acme.time, "time", lambda: (start + end) / 2 + DAY_S)
    assert successor.load(ORDER) == pem
    attempt(successor)
    attempt(successor)
    assert calls == [{}, {"key.json": "account"}]
    assert "is not being renewed: the server is down" in successor.warnings()[0]["what"]

    is_down, morning = False, acme.Renewal()
    monkeypatch.setattr(acme.time, "time", lambda: end + DAY_S)
    morning.load(ORDER)
    attempt(morning)
    assert secrets["hub-acme"]["tls.pem"] != pem
    # The test's clock is ahead of that of openssl, so the new one is due again.
    morning.load(ORDER)
    attempt(morning)
    assert len(calls) == 3
    assert "by this node's clock" in morning.result()["error"]
    assert morning.load(ORDER | {"name": "other.test"}) == ""


def test_an_account_that_the_server_has_dropped_is_replaced(
    monkeypatch: pytest.MonkeyPatch, secrets: dict[str, dict[str, str]]
) -> None:
    def certbot(_order: dict[str, Any], accounts: dict[str, str]) -> str:
        if accounts:
            raise Failure("Account https://acme.test/my-account/3e0c not found.")
        accounts["key.json"] = "account"
        return "PEM"

    monkeypatch.setattr(acme, "certbot", certbot)
    assert [acme.obtain(acme.order_of(ORDER)) for _ in range(2)] == ["PEM", "PEM"]
