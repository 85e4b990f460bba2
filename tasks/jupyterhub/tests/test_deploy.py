import json
import select
import socket

import pytest
from cluster_os.system import Failure, run
from cluster_os.view import Node, View

from ..controller.deploy import restart_digest
from ..controller.health import LOCKED, is_answering, protection
from ..controller.settings import add_cluster, check_settings


@pytest.mark.parametrize(("days", "count"), [(29, 1), (31, 0)])
def test_a_sites_certificate_warns_30_days_ahead(days, count):
    command = (
        f"openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=hub -days {days}"
    )
    warnings = protection({"certificate": run(*command.split())}, {})["warnings"]
    assert ["certificate install" in each["fix"] for each in warnings] == [True] * count


def test_a_sites_certificate_for_another_name_warns():
    command = (
        "openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=hub.test -days 99"
    )
    settings = {"certificate": run(*command.split()), "name": "hub.test"}
    assert protection(settings, {})["warnings"] == []
    [warning] = protection(settings | {"name": "new.test"}, {})["warnings"]
    assert "not for the name new.test" in warning["what"]


def test_the_node_port_is_not_probed_while_the_hub_has_no_pod(monkeypatch):
    with socket.socket() as closed, socket.create_server(("127.0.0.1", 0)) as node_port:
        closed.bind(("127.0.0.1", 0))
        monkeypatch.setattr("tasks.jupyterhub.controller.health.HUB_API", closed.getsockname())
        assert not is_answering({"mesh_address": "127.0.0.1", "port": node_port.getsockname()[1]})
        assert select.select([node_port], [], [], 0)[0] == []


@pytest.mark.parametrize(
    ("version", "state", "count"),
    [
        ("5.4.3", {}, 1),
        ("5.4.3", {"note": "a channel cannot be reached", "failed": True}, 1),
        ("5.4.3", {"note": "building"}, 0),
        (LOCKED, {}, 0),
        ("10.0.0", {}, 0),
    ],
)
def test_an_old_hub_warns_unless_the_new_one_is_being_built(tmp_path, version, state, count):
    (tmp_path / f"lib/python3.12/site-packages/jupyterhub-{version}.dist-info").mkdir(parents=True)
    warnings = protection({}, {"prefix": str(tmp_path), **state})["warnings"]
    assert [f"JupyterHub {version}," in each["what"] for each in warnings] == [True] * count


@pytest.mark.parametrize(("role", "has_slurm"), [("slurm", True), ("shared", False)])
def test_the_hub_offers_slurm_that_runs_on_other_nodes_only(role: str, has_slurm: bool) -> None:
    hub = {"has_slurm": False}
    add_cluster(
        {"hub": hub, "names": []}, View(Node("a", "a", ""), {}, hooks={role: {"backup": "/hook"}})
    )
    assert hub["has_slurm"] is has_slurm


def test_only_settings_that_the_hub_reads_at_its_start_restart_it():
    def digest(**hub):
        return restart_digest({"settings.json": json.dumps(hub)})

    assert digest() == digest(admins=["ada"], sizes=[{"name": "Small"}])
    assert digest() != digest(domain_url="https://hub.example.org")


def test_a_value_that_would_stop_the_hub_is_named() -> None:
    make = "openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=hub".split()
    (key, certificate), (other_key, _) = (
        run(*make).replace("\n-----BEGIN", "\n\0-----BEGIN").split("\0") for _ in range(2)
    )
    hub = {"admins": ["ada"], "oidc": {"ca": f"Universität\n{certificate}"}}
    right = {"hub": hub, "names": ["hub.example.org", "10.0.0.1"], "certificate": certificate}
    check_settings(right := right | {"key": key})
    for wrong, setting in [
        ({"key": other_key}, "tls_key"),
        ({"certificate": "/etc/hub.pem"}, "tls_certificate"),
        ({"names": ["10.0.0.256"]}, "jupyterhub_names"),
        ({"hub": {"admins": [{"ada": True}]}}, "jupyterhub_admins"),
        ({"hub": {"oidc": {"ca": "/etc/ca.pem"}}}, "jupyterhub_oidc.ca"),
    ]:
        with pytest.raises(Failure, match=setting):
            check_settings(right | wrong)


def test_a_name_that_the_certificate_cannot_have_warns() -> None:
    [warning] = protection({"names": ["*.hub.org", "https://hub.org"]}, {})["warnings"]
    assert "jupyterhub_names: https://hub.org" in warning["what"]
