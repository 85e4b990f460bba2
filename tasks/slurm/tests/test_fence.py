import signal

import pytest
from cluster_os.system import Failure

from ..controller import fence

LISTING = "7 100 1 1\n8 100 1 0\n9 100 0 1\n"
PIDS = {70: "7", 80: "8", 90: "9"}


class Node:
    """The job 7 may be requeued, 8 has --no-requeue, and 9 is an srun."""

    def __init__(self, monkeypatch):
        self.now, self.listing, self.stopped = 0, LISTING, set()
        monkeypatch.setattr(fence, "since_boot", lambda: self.now)
        monkeypatch.setattr(fence, "run", self.squeue)
        monkeypatch.setattr(fence, "send", self.send)
        monkeypatch.setattr(fence.slurm, "jobs_here", lambda: set(PIDS.values()))
        monkeypatch.setattr(fence.job_processes, "job_of", PIDS.get)
        monkeypatch.setattr(fence.job_processes, "running_in", self.running_in)
        self.fence = fence.Fence()

    def squeue(self, *_, **__):
        if self.listing is None:
            raise Failure("no answer")
        return self.listing

    def running_in(self, jobs):
        return {pid: job for pid, job in PIDS.items() if job in jobs and pid not in self.stopped}

    def send(self, pids, number):
        (self.stopped.update if number == signal.SIGSTOP else self.stopped.difference_update)(pids)

    def after(self, seconds, listing):
        self.now, self.listing = self.now + seconds, listing
        self.fence.step()
        return self.stopped


@pytest.fixture
def node(monkeypatch, tmp_path):
    monkeypatch.setattr(fence, "FROZEN", tmp_path / "frozen")
    made = Node(monkeypatch)
    made.after(0, LISTING)
    return made


def test_only_a_job_that_may_restart_is_frozen_and_a_failover_freezes_none(node):
    assert node.after(20, None) == set()
    assert node.after(10, None) == {70}


def test_a_confirmed_job_resumes_also_after_a_restart_of_the_controller(node):
    node.after(30, None)
    node.fence = fence.Fence()
    assert node.after(300, LISTING) == set()


@pytest.mark.parametrize("listing", ["", "7 9999999999 1 1\n"])
def test_a_job_that_was_restarted_stays_frozen(node, listing):
    node.after(30, None)
    assert node.after(300, listing) == {70}


def test_nothing_is_frozen_where_no_controller_can_be_running(node):
    node.fence.is_alone = True
    assert node.after(300, None) == set()
