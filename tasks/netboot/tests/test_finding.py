import socket
import threading

import pytest

from ..controller import finding


def test_a_node_answers_only_the_whole_question(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(finding, "WAIT_S", 0.1)
    listener = socket.socket(type=socket.SOCK_DGRAM)
    listener.bind(("127.0.0.1", 0))
    threading.Thread(target=finding.answer, args=(listener, "192.0.2.7"), daemon=True).start()
    while not (found := finding.find(["127.0.0.1"], listener.getsockname()[1])):
        continue
    assert found == [f"192.0.2.7 {socket.gethostname()}"]
    with socket.socket(type=socket.SOCK_DGRAM) as short, socket.socket(type=short.type) as whole:
        short.sendto(finding.QUESTION.strip(), listener.getsockname())
        whole.sendto(finding.QUESTION, listener.getsockname())
        assert len(whole.recv(1024)) <= len(finding.QUESTION)
        with pytest.raises(BlockingIOError):
            short.recv(1024, socket.MSG_DONTWAIT)
