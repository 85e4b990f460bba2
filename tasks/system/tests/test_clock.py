import os
import time

import pytest
from cluster_os.view import Node, View

from ..controller import clock

NODES = {name: Node(name, name, f"10.1.0.{at}") for at, name in enumerate("abcd", 1)}
VIEW = View(NODES["b"], NODES)


@pytest.fixture(autouse=True)
def reloads(monkeypatch, tmp_path):
    for name in ("SETTINGS", "NETWORKD", "SOURCES", "EPOCH"):
        monkeypatch.setattr(clock, name, tmp_path / name)
    clock.SETTINGS.touch()
    calls = []
    monkeypatch.setattr(clock, "succeeds", lambda *argv: calls.append(argv))
    return calls


def test_chrony_follows_the_time_servers_of_the_lease(reloads):
    clock.NETWORKD.write_text("OPER_STATE=routable\nDNS=192.0.2.1\nNTP=192.0.2.7 192.0.2.8\n")
    clock.keep(VIEW)
    clock.keep(VIEW)
    assert clock.SOURCES.read_text() == "server 192.0.2.7 iburst\nserver 192.0.2.8 iburst\n"
    clock.NETWORKD.write_text("OPER_STATE=off\n")
    clock.keep(VIEW)
    assert (clock.SOURCES.read_text(), len(reloads)) == ("", 2)


@pytest.mark.parametrize("offset_s", [-3600, 3600])
def test_the_earliest_time_at_boot_follows_the_clock_both_ways(offset_s):
    clock.keep(VIEW)
    os.utime(clock.EPOCH, (0, time.time() + offset_s))
    clock.keep(VIEW)
    assert abs(clock.EPOCH.stat().st_mtime - time.time()) < clock.EPOCH_STEP_S


def test_a_clock_that_the_site_keeps_is_left_alone():
    clock.SETTINGS.unlink()
    clock.keep(VIEW)
    assert not clock.EPOCH.exists()


def test_without_slurm_the_first_three_nodes_are_time_servers():
    clock.SETTINGS.write_text("makestep 30 -1\nlocal stratum 13 orphan\n")
    clock.keep(VIEW)
    assert clock.SOURCES.read_text() == "server 10.1.0.1 iburst\nserver 10.1.0.3 iburst\n"
