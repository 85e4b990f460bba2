"""A server that has missed names is ready only once its partner has sent them."""

from types import SimpleNamespace

import pytest

from ..controller import partner
from ..controller.view import Report


@pytest.mark.parametrize(
    "sent_to, waits", [((), True), (("10.1.0.3",), True), (("10.1.0.1",), False), (None, False)]
)
def test_a_server_waits_for_a_partner_that_sends_names(monkeypatch, sent_to, waits):
    monkeypatch.setattr(partner, "partner_of", lambda *_: "10.1.0.2")
    monkeypatch.setattr(partner, "run", lambda *_, **__: "0")
    monkeypatch.setattr(partner, "wake", lambda: None)
    view = SimpleNamespace(
        address="10.1.0.1", names=lambda _: "two", report=lambda _: Report(sent_to=sent_to)
    )
    own = partner.Partner()
    own.update(view, None)
    assert bool(own.awaited(view)) == waits
