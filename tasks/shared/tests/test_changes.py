"""What keeps an idle controller from starting programs."""

import socket

from ..controller import changes


def test_a_program_runs_again_after_a_change_or_a_quarter_of_an_hour(monkeypatch):
    def ask(stamp):
        return changes.run_if_changed(stamp, "cat", "/proc/sys/kernel/random/uuid")

    monkeypatch.setattr("time.monotonic", lambda: 0)
    first = ask("a")
    assert ask("a") == first
    second = ask("b")
    assert second != first
    monkeypatch.setattr("time.monotonic", lambda: 900)
    assert ask("b") != second
    assert ask("") != ask("")


def test_a_new_connection_is_a_change():
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        with socket.create_connection(("127.0.0.1", port)):
            assert f"0100007F:{port:04X}" in {remote for _, remote in changes.connections(port)}
