"""A server that has missed names is ready only once its partner has sent them."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from cluster_os.system import Failure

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


@pytest.mark.parametrize("outcome, tries", [("2", 1), (Failure("the brick is down"), 5)])
def test_no_node_is_ready_while_some_files_cannot_be_opened(monkeypatch, outcome, tries):
    monkeypatch.setattr(partner, "partner_of", lambda *_: "b")
    monkeypatch.setattr(partner, "run", Mock(side_effect=[outcome] * tries))
    monkeypatch.setattr(partner, "wake", lambda: None)
    own, up = partner.Partner(), {"a", "b", "client"}
    volume = SimpleNamespace(servers=("a", "b", "c"))
    view = SimpleNamespace(
        nodes=["a", "b", "c", "client"],
        is_up=up.__contains__,
        names=", ".join,
        report=lambda at: Report(volume, unreadable=at == "a" and own.is_incomplete),
    )
    for _ in range(tries):
        assert partner.why_unreadable(view) == ""
        own._retry_at = 0
        own.update(view, None)
    assert partner.why_unreadable(view) == "some files cannot be opened: switch on c"
    up.add("c")
    assert partner.why_unreadable(view) == ""
