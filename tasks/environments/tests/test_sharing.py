"""Who can read a user's environment: real processes try the folders."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from types import SimpleNamespace

import pytest
from cluster_os.system import Failure, Refusal

from ..controller import earlier_jobs, sharing

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="it acts as several users")
ADA, BOB, EVE, OPTICS = range(43210, 43214)
# As release 1.1 has stored it.
EARLIER = {"created": 1, "changed": 1, "versions": [{"version": "1" * 10}], "uid": ADA}


@pytest.fixture
def readers(monkeypatch):
    top = Path(tempfile.mkdtemp())
    top.chmod(0o755)
    for name in ("ENVS", "MODULES", "USER_KERNELS"):
        monkeypatch.setattr(sharing, name, top / name)
    files = [top / "ENVS/user.ada.mine/1111111111/file", top / "MODULES/ada/mine/1111111111.lua"]
    subprocess.run(["sh", "-c", 'for f; do install -Dm644 /dev/null "$f"; done', "sh", *files])

    def can_read(uid, file):
        rights = {"user": uid, "group": uid, "extra_groups": [OPTICS] * (uid == BOB)}
        return subprocess.run(["test", "-r", file], **rights).returncode == 0

    def of(record, earlier=()):
        assert sharing.apply({"ada/mine": record} if record else {}, earlier) == []
        found = [[uid for uid in (ADA, BOB, EVE) if can_read(uid, file)] for file in files]
        assert found[0] == found[1]
        return found[0]

    yield of
    shutil.rmtree(top)


def test_it_is_private_until_it_is_shared_and_again_afterwards(readers, monkeypatch):
    monkeypatch.setattr("grp.getgrnam", lambda _: SimpleNamespace(gr_gid=OPTICS))
    record = sharing.private(EARLIER)
    assert readers(record) == [ADA]
    assert readers(record := sharing.shared(record, "optics", False)) == [ADA, BOB]
    assert readers(record := sharing.shared(record, None, True)) == [ADA, BOB, EVE]
    assert readers(sharing.private(record)) == [ADA]
    assert readers(None) == []


@pytest.mark.parametrize("group", ["root", "no-such-group", "a\0b", None])
def test_only_a_group_of_the_cluster_is_accepted(group):
    with pytest.raises(Refusal, match="has no group"):
        sharing.shared(EARLIER, group, False)


def test_one_of_an_earlier_release_stays_open_only_to_users_with_earlier_jobs(readers):
    assert readers(EARLIER, None) == [ADA, BOB, EVE]
    assert readers(EARLIER, [EVE]) == [ADA, EVE]
    assert readers(EARLIER, []) == [ADA]
    assert readers(sharing.private(EARLIER), [EVE]) == [ADA]


def test_a_node_takes_the_first_time_of_the_upgrade_and_keeps_its_list_while_slurm_is_away(
    monkeypatch, tmp_path
):
    answers = iter([f"{BOB} 99\n{EVE} 101\n", None, f"{EVE} 101\n"])

    def squeue(*_, **__):
        if (answer := next(answers)) is None:
            raise Failure("no controller")
        return answer

    monkeypatch.setattr(earlier_jobs, "FILE", tmp_path / "jobs.json")
    monkeypatch.setattr(earlier_jobs, "MUNGE_KEY", tmp_path)
    monkeypatch.setattr(earlier_jobs, "run", squeue)
    cluster = SimpleNamespace(peers=[SimpleNamespace(values={earlier_jobs.KEY: 100})])
    for uids in ([BOB], [BOB], [], []):
        # Each time as after a restart.
        jobs = earlier_jobs.EarlierJobs()
        assert (jobs.update(cluster, {"ada/mine": EARLIER}), jobs.uids) == (bool(uids), uids)
