import os
import socket

import pytest

from ..notebook.cluster_ports import own_host


@pytest.mark.parametrize(
    ("bound", "host"),
    [
        ("127.0.0.1", "127.0.0.1"),
        ("127.0.0.2", "127.0.0.2"),
        ("0.0.0.0", "127.0.0.1"),
        ("::", "[::1]"),
        ("::ffff:127.0.0.1", "127.0.0.1"),
    ],
)
def test_a_port_is_proxied_only_for_its_owner_and_only_while_it_listens(bound, host):
    with socket.socket(socket.AF_INET6 if ":" in bound else socket.AF_INET) as server:
        server.bind((bound, 0))
        port, uid = server.getsockname()[1], os.getuid()
        assert own_host(port, uid) is None
        server.listen()
        assert own_host(port, uid) == host
        assert own_host(port, uid + 1) is None
        assert own_host(port + 2**16, uid) is None
