"""Whose jobs the leader cancels. test/lab/scenarios/namesakes.ts asks a real SLURM."""

import os
from dataclasses import replace
from unittest.mock import Mock

import pytest
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import service, slurm, watch

ME = Node("a", "pc1", "")
# Only LOCAL has an account on this machine.
GONE, OTHER, LOCAL = 1_800_000_001, 1_800_000_002, os.getuid()
VIEW = View(ME, {"a": ME}, published={"slurm": {}}, removed_uids=[GONE, LOCAL])
QUEUE = f"""1 {GONE} R None
2 {GONE} PD Nodes required for job are DOWN
3 {GONE} CG None
4 {OTHER} R None
5 {LOCAL} R None
"""


class Leader:
    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.failing = ""
        self.cancelled: list[str] = []
        monkeypatch.setattr(slurm, "ask", self.ask)
        monkeypatch.setattr(slurm, "is_leader", lambda: True)
        self.controller = service.Slurm.__new__(service.Slurm)
        rooms = Mock(booked=[], warnings=list)
        vars(self.controller).update(marks={}, queue=watch.QueueWatch(), rooms=rooms)

    def ask(self, program: str, *words: str) -> str:
        if program == self.failing:
            raise Failure("no controller")
        if program == "scancel":
            self.cancelled += words[1:]
        return QUEUE if program == "squeue" else ""

    def poll(self, view: View = VIEW, failing: str = "") -> list[str]:
        self.failing, self.controller.polled_at = failing, -service.POLL_S
        self.controller.poll(view)
        return self.cancelled


def test_a_removed_users_jobs_are_cancelled_once_slurm_answers(monkeypatch):
    leader = Leader(monkeypatch)
    assert leader.poll(failing="squeue") == leader.poll(failing="scancel") == []
    assert "not cancelled yet: 1, 2" in str(leader.controller.queue_warnings)
    assert leader.poll() == ["1", "2"]
    assert leader.controller.queue_warnings == []


@pytest.mark.parametrize("fields", [{"removed_uids": [], "users": []}, {"paused": True}])
def test_no_job_is_cancelled_without_a_recorded_removal_or_during_a_pause(monkeypatch, fields):
    assert Leader(monkeypatch).poll(replace(VIEW, **fields)) == []
