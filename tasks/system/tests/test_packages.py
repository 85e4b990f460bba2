import base64
import http.client
import io
import socket
import tarfile
import threading
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler

import pytest
from cluster_os.system import Failure

from ..controller import apt, boot
from ..controller.proxy import HOSTS_S, Proxy


def test_security_updates_are_counted_by_their_origin():
    simulation = """Inst libssl3t64 [3.5.1-1] (3.5.1-1+deb13u1 Debian-Security:13/stable-security [amd64])
Inst apt-security-notes [1] (2 Debian:13.2/stable [all]) []
Inst linux-image-6.8.0-51-generic (6.8.0-51.52 Ubuntu:24.04/noble-updates, Ubuntu:24.04/noble-security [amd64])
Conf libssl3t64 (3.5.1-1+deb13u1 Debian-Security:13/stable-security [amd64])
"""
    assert apt.parse_pending(simulation) == apt.Pending(3, 2)


def test_a_bundle_is_unpacked_under_our_own_names_and_a_damaged_one_is_refused(tmp_path):
    bundle, folder = tmp_path / "bundle", tmp_path / "out"
    folder.mkdir()
    with tarfile.open(bundle, "w") as archive:
        for name in ("../../escape.deb", "debs/._resource-fork.deb", "notes.txt"):
            info = tarfile.TarInfo(name)
            info.size = 2000
            archive.addfile(info, io.BytesIO(bytes(2000)))
    assert apt.unpack(bundle, folder) == list(folder.iterdir()) == [folder / "0.deb"]
    bundle.write_bytes(bundle.read_bytes()[:1024])
    with pytest.raises(Failure, match="not a complete tar archive"):
        apt.unpack(bundle, folder)


def test_the_newest_kernel_is_of_the_running_flavour(tmp_path, monkeypatch):
    monkeypatch.setattr(boot, "running", lambda: "6.12.9+deb13-amd64")
    assert boot.newest(tmp_path) == ""
    for release in ("6.12.9+deb13-amd64", "6.12.57+deb13-amd64", "6.16.3+deb13-rt-amd64"):
        (tmp_path / f"vmlinuz-{release}").touch()
    assert boot.newest(tmp_path) == "6.12.57+deb13-amd64"
    (tmp_path / "vmlinuz-6.12.57+deb13.1-amd64").touch()
    assert boot.newest(tmp_path) == "6.12.57+deb13.1-amd64"


@pytest.fixture
def ports(tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
    (tmp_path / "Release").write_text("signed")
    archive = HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path))
    threading.Thread(target=archive.serve_forever).start()
    hosts = {f"{scheme}://127.0.0.1:{archive.server_port}" for scheme in ("http", "https")}
    proxy = Proxy(("127.0.0.1", 0), lambda: "secret", lambda: hosts)
    yield proxy.server_address[1], archive.server_port
    archive.shutdown()


def login(secret):
    return {"Proxy-Authorization": "Basic " + base64.b64encode(f"node:{secret}".encode()).decode()}


def test_the_proxy_serves_its_archive_to_nodes_and_nothing_else(ports, tmp_path):
    def get(url, secret="secret"):
        client = http.client.HTTPConnection("127.0.0.1", ports[0])
        client.request("GET", url, headers=login(secret))
        answer = client.getresponse()
        return answer.read() if answer.status == 200 else answer.status

    archive = f"http://127.0.0.1:{ports[1]}"
    assert get(f"{archive}/Release") == b"signed"
    assert get(f"{archive}/missing") == 404
    assert get(f"{archive}/Release", "wrong") == 407
    assert get(f"http://127.0.0.1:{ports[0]}/") == get(f"file://{tmp_path}/Release") == 403


def test_the_proxy_tunnels_to_its_archive_only(ports):
    def through(port):
        client = http.client.HTTPConnection("127.0.0.1", ports[0])
        client.set_tunnel("127.0.0.1", port, login("secret"))
        client.request("GET", "/Release")
        return client.getresponse().read()

    assert through(ports[1]) == b"signed"
    with socket.create_server(("127.0.0.1", 0)) as other, pytest.raises(OSError, match="403"):
        through(other.getsockname()[1])


def test_the_proxy_asks_apt_again_only_for_an_unknown_archive_or_after_a_while(monkeypatch):
    sources, asked, now = {"http://a"}, [], [1000.0]
    monkeypatch.setattr("tasks.system.controller.proxy.time.monotonic", lambda: now[0])

    def hosts():
        asked.append(now[0])
        return set(sources)

    proxy = Proxy(("127.0.0.1", 0), lambda: "secret", hosts)
    assert all(proxy.is_archive("http://a") for _ in range(5)) and len(asked) == 1
    sources.add("http://b")
    assert proxy.is_archive("http://b")
    sources.remove("http://a")
    now[0] += HOSTS_S
    assert not proxy.is_archive("http://a")


@pytest.mark.parametrize(
    ("file", "needs_reboot"),
    [
        ("/usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)", True),
        ("/usr/lib/x86_64-linux-gnu/libssl.so.3", False),
        ("/usr/lib/cluster-os/node (deleted)", False),
    ],
)
def test_replaced_code_needs_a_reboot_unless_it_is_our_own(file, needs_reboot):
    maps = f"00400000-05a00000 r-xp 00000000 08:01 1234     {file}\n"
    assert apt.has_replaced_code(maps) == needs_reboot
