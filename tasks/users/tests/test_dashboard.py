"""Who connects to Dask's dashboard. test/lab/acceptance/tool-keys.ts asks a real one."""

import os
import socket

import pytest

from ..cluster_os_dashboard import peer_uid


@pytest.mark.parametrize(
    ("bound", "asked"), [("127.0.0.1", "127.0.0.1"), ("::", "127.0.0.2"), ("::", "::1")]
)
def test_a_connection_has_the_uid_of_its_client_while_that_is_open(bound, asked):
    both = {"family": socket.AF_INET6, "dualstack_ipv6": True} if ":" in bound else {}
    with socket.create_server((bound, 0), **both) as server:
        client = socket.create_connection((asked, server.getsockname()[1]))
        with client, server.accept()[0] as connection:
            uid = os.getuid() or 2000
            os.fchown(client.fileno(), uid, -1)
            assert peer_uid(connection) == uid
            client.close()
            assert peer_uid(connection) is None
