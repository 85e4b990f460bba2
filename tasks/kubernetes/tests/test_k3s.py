"""k3s' configuration and download. The release is two small text files; k3s itself is not run."""

import hashlib
import json
import threading
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

import pytest
from cluster_os.system import Failure, run
from cluster_os.view import Node

from ..controller.k3s import config_of
from ..controller.k3s_release import download, file_names, packed_files

STATE = "/var/lib/cluster-os-kubernetes"
IMAGES = "k3s-airgap-images-arm64.tar.zst"


def test_servers_and_agents_get_their_configuration_and_no_token_is_in_it(monkeypatch):
    monkeypatch.setattr("tasks.kubernetes.controller.limits.memory_mb", lambda: 16000)
    me, other = Node("", "node2", "10.77.0.2"), Node("", "node1", "10.77.0.1")
    settings = {"reserved_cpus": 6, "reserved_mb": 12000, "container": False}
    config = partial(config_of, me, settings=settings)
    node = {
        "node-name": "node2",
        "node-ip": "10.77.0.2",
        "flannel-iface": "cos0",
        "resolv-conf": f"{STATE}/resolv.conf",
        "kubelet-arg": ["system-reserved=cpu=6,memory=12000Mi"],
    }
    server = node | {
        "kubelet-arg": ["system-reserved=cpu=6,memory=12000Mi", "kube-reserved=memory=768Mi"],
        "token-file": f"{STATE}/server/token",
        "agent-token-file": f"{STATE}/agent-token",
        "disable": ["traefik", "servicelb", "local-storage", "metrics-server"],
    }
    joining = {"server": "https://10.77.0.1:6443"}
    assert config(True, None) == server | {"cluster-init": True}
    assert config(True, other) == server | joining
    assert config(False, other) == node | {"token-file": f"{STATE}/agent-token"} | joining
    with_apps = config_of(me, True, None, settings | {"mutating": True})
    assert with_apps["disable"] == ["traefik", "servicelb", "local-storage"]
    monkeypatch.setattr("tasks.kubernetes.controller.limits.memory_mb", lambda: 13536)
    assert config(True, None)["kubelet-arg"][1] == "kube-reserved=memory=0Mi"


@pytest.fixture
def fetch(tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
    folder = tmp_path / "v1+k3s1"
    folder.mkdir()
    with (folder / "sha256sum-arm64.txt").open("w") as sums:
        for name, data in {"k3s-arm64": b"first", IMAGES: b"second"}.items():
            (folder / name).write_bytes(data)
            sums.write(f"{hashlib.sha256(data).hexdigest()}  {name}\n")
    server = HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path))
    threading.Thread(target=server.serve_forever).start()
    url = f"http://127.0.0.1:{server.server_port}"
    release = {"url": url, "version": folder.name, "sha256": {}}

    def fetch(**more):
        return download(release | more, "arm64", tmp_path)

    fetch.url = url
    yield fetch
    server.shutdown()


def test_a_release_is_checked_by_its_list_or_by_the_configuration(fetch, tmp_path):
    assert [path.read_text() for path in fetch()] == ["first", "second"]
    with pytest.raises(Failure, match="^k3s-arm64 has the wrong SHA-256"):
        fetch(sha256={"k3s-arm64": "0" * 64})
    (tmp_path / "v1+k3s1" / IMAGES).write_text("damaged")
    with pytest.raises(Failure, match=f"{IMAGES} has the wrong SHA-256"):
        fetch()


def test_a_failed_download_names_two_alternatives(fetch):
    with pytest.raises(Failure, match="404.*as artifacts.*distribution: upstream$"):
        fetch(version="v9")


def test_the_files_for_the_stick_have_the_names_that_a_node_looks_for(fetch, tmp_path, monkeypatch):
    role = Path(__file__).parent.parent
    version = json.loads((role / "k3s/release.json").read_text())["version"]
    for folder in (version, "stick"):
        (tmp_path / folder).mkdir()
    with (tmp_path / version / "sha256sum-amd64.txt").open("w") as sums:
        for name in file_names("amd64"):
            (tmp_path / version / name).write_text(name)
            sums.write(f"{hashlib.sha256(name.encode()).hexdigest()}  {name}\n")
    monkeypatch.setenv("K3S_URL", fetch.url)
    run(role / "k3s/pack", tmp_path / "stick")
    packed = packed_files(version, "amd64", tmp_path / "stick")
    assert [path.read_text() for path in packed] == file_names("amd64")
