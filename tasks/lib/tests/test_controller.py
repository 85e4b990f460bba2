import itertools
import os
import socket
import time

import pytest
from cluster_os.controller import Controller
from cluster_os.system import Failure, Waiting, run, write_file
from cluster_os.view import Node, View


class Raising(Controller):
    def reconcile(self, view):
        if self.error:
            raise self.error


def test_a_failure_counts_after_the_grace_period_and_waiting_never(monkeypatch):
    controller = Raising()
    monkeypatch.setattr("cluster_os.controller.starved_s", lambda: 0)
    for now, error, state in [
        (1, Failure("x"), "working"),
        (91, OSError("x"), "failed"),
        (92, Waiting("x"), "working"),
        (900, Waiting("x"), "working"),
        (901, Failure("x"), "working"),
        (902, Failure("x", is_final=True), "failed"),
        (903, None, "ready"),
    ]:
        monkeypatch.setattr(time, "monotonic", lambda now=now: now)
        controller.error = error
        assert controller.status(View(Node("a", "a", ""), {}))["state"] == state


def test_a_first_start_on_a_starved_machine_has_ten_times_as_long(monkeypatch):
    controller = Raising()
    monkeypatch.setattr("cluster_os.controller.starved_s", lambda: time.monotonic())
    for now, error, state in [
        (1, Failure("x"), "working"),
        (890, Failure("x"), "working"),
        (910, Failure("x"), "failed"),
        (920, None, "ready"),
        (930, Failure("x"), "working"),
        (1020, Failure("x"), "failed"),
    ]:
        monkeypatch.setattr(time, "monotonic", lambda now=now: now)
        controller.error = error
        assert controller.status(View(Node("a", "a", ""), {}))["state"] == state


def test_a_written_file_is_private_and_a_failed_write_leaves_it_whole(tmp_path):
    path = tmp_path / "file"
    assert write_file(path, "old") and not write_file(path, "old")
    with pytest.raises(UnicodeError):
        write_file(path, "\ud800")
    assert (path.read_text(), path.stat().st_mode & 0o777) == ("old", 0o600)
    assert os.listdir(tmp_path) == ["file"]


@pytest.mark.parametrize(
    "argv, timeout, message",
    [
        (["sh", "-c", "echo first >&2; echo last >&2; exit 3"], None, "^sh: last$"),
        (["/no/program"], None, "^program: No such file"),
        (["sleep", "600"], 0.1, "^sleep did not finish"),
    ],
)
def test_a_failed_program_is_named_with_its_reason(argv, timeout, message):
    with pytest.raises(Failure, match=message):
        run(*argv, timeout=timeout)


def test_a_role_waits_for_its_environment_unless_that_has_failed():
    def view(**about):
        return View(Node("id", "node1", ""), {}, local={"environments": {"web": about}})

    assert view(prefix="/old", failed=True).environment("web") == "/old"
    with pytest.raises(Waiting, match="its environment: waiting"):
        view().environment("other")
    with pytest.raises(Failure, match="installing: no space") as failure:
        view(note="no space", failed=True).environment("web", "installing")
    assert failure.value.is_final


def test_a_failure_is_an_outage_only_after_the_service_has_worked(monkeypatch):
    controller = Raising()
    for now, error, is_outage in [
        (1, Failure("x"), False),
        (50, Failure("x"), False),
        (51, None, False),
        (52, Failure("x"), False),
        (67, Failure("x"), True),
        (68, Waiting("x"), False),
    ]:
        monkeypatch.setattr(time, "monotonic", lambda now=now: now)
        controller.error = error
        assert ("outage" in controller.status(View(Node("a", "a", ""), {}))) == is_outage


@pytest.mark.parametrize(
    ("about", "state", "message"),
    [
        ({"note": "building"}, "working", "the next version of role.web: building"),
        ({"note": "no channel can be reached", "failed": True}, "ready", ""),
        ({"note": ""}, "ready", ""),
    ],
)
def test_a_service_is_not_ready_while_its_next_environment_is_to_come(about, state, message):
    controller = Raising()
    controller.error, controller.environment = None, "web"
    local = {"environments": {"web": {"prefix": "/old", **about}}}
    status = controller.status(View(Node("id", "node1", ""), {}, local=local))
    assert (status["state"], status["message"]) == (state, message)


def test_a_failed_program_gives_its_cause_and_not_the_hint_after_it():
    with pytest.raises(Failure, match=r"^sh: error: no disk$"):
        run("sh", "-c", "printf 'working\\nerror: no disk\\nhint: add one\\n' >&2; exit 1")


@pytest.mark.parametrize(("pass_s", "rest_s"), [(0.01, 5), (3, 30), (50, 60)])
def test_a_pass_without_news_rests_by_what_it_has_cost(monkeypatch, pass_s, rest_s):
    controller, delays, spent = Raising(), [], itertools.count(0, pass_s)
    controller.error, controller.interval_s = None, 5
    ours, agent = socket.socketpair()
    agent.sendall(b"view\n")

    def select(files, _writes, _errors, delay_s):
        delays.append(delay_s)
        if len(delays) == 4:
            agent.shutdown(socket.SHUT_WR)
        return [files[:1] if len(delays) in (1, 4) else []]

    monkeypatch.setattr("cluster_os.controller.select.select", select)
    monkeypatch.setattr("cluster_os.controller.spent_s", lambda: next(spent))
    monkeypatch.setattr("cluster_os.controller.parse_view", lambda _: View(Node("a", "a", ""), {}))
    with ours, agent:
        controller._follow(ours, -1)
    assert delays == [None, 0, 5, rest_s]
