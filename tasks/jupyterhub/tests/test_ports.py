import errno
import os
import socket
from types import SimpleNamespace

import pytest

from ..notebook.cluster_job_port import reserve
from ..notebook.cluster_ports import keep_redirect, own_host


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


@pytest.mark.skipif(os.getuid() != 0, reason="only root can give a socket to another user")
@pytest.mark.parametrize("options", [[], [socket.SO_REUSEADDR], [socket.SO_REUSEPORT]])
def test_no_other_user_gets_the_port_of_a_notebook_that_has_ended(options):
    with socket.create_server(("127.0.0.1", 0)) as listener, reserve(listener):
        address = listener.getsockname()
        socket.create_connection(address).close()
        listener.accept()[0].close()
    with socket.socket() as other:
        os.fchown(other.fileno(), 2000, -1)
        for option in options:
            other.setsockopt(socket.SOL_SOCKET, option, 1)
        with pytest.raises(OSError) as refusal:
            other.bind(address)
    assert refusal.value.errno == errno.EADDRINUSE


@pytest.mark.parametrize(
    ("path", "location", "expected"),
    [
        ("/user/a/proxy/80/sub", "/sub/?q=1", "/user/a/proxy/80/sub/?q=1"),
        ("/user/proxy/1/proxy/80/", "http://localhost:80/x", "/user/proxy/1/proxy/80/x"),
        ("/user/a/proxy/localhost:80/", "http://hub/x", "/user/a/proxy/localhost:80/x"),
        ("/user/a/proxy/80/", "/user/a/proxy/80/x", "/user/a/proxy/80/x"),
        ("/user/a/proxy/80/", "sub/", "sub/"),
        ("/user/a/proxy/80/", "https://example.org/x", "https://example.org/x"),
        ("/user/a/proxy/absolute/80/", "/x", "/x"),
    ],
)
def test_a_redirect_within_a_program_stays_below_its_path(path, location, expected):
    response = SimpleNamespace(headers={"Location": location})
    keep_redirect(SimpleNamespace(path=path, host="hub"), response, 80)
    assert response.headers["Location"] == expected
