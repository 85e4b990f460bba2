"""The files through which the jobs of an array share the notebooks."""

from pathlib import Path

from ..cluster_nbgrader.grading.tasks import HEAD_BYTES, claimed_by, finish, outcome_of
from ..cluster_nbgrader.scratch import STAGED


def test_the_mount_knows_the_name_of_a_staged_folder():
    assert (
        f'STAGED "{STAGED}"' in (Path(__file__).parents[2] / "shared/native/leases.c").read_text()
    )


def test_each_task_goes_to_one_job(tmp_path):
    first, second = (claimed_by(job, tmp_path, 5) for job in ("7_0", "7_3"))
    assert [next(first), next(second), next(second), next(first)] == [0, 3, 1, 2]
    assert [*second, *first, *claimed_by("7_1", tmp_path, 5)] == [4]


def test_a_requeued_job_repeats_only_its_own_unfinished_task(tmp_path):
    (claims := tmp_path / "claims").mkdir()
    (log := tmp_path / "log").write_text("a warning")
    (result := tmp_path / "result").write_text("[]\n")
    lost = claimed_by("7_0", claims, 3)
    finish(claims / str(next(lost)), "7_0", log, result)
    with (claims / str(next(lost))).open("ab") as file:
        file.write(b"half of a result " * HEAD_BYTES)
    assert list(claimed_by("7_2", claims, 3)) == [2]
    assert outcome_of(claims / "1") is None

    assert list(claimed_by("7_0", claims, 3, is_requeued=True)) == [1]
    finish(claims / "1", "7_0", log, result)
    assert outcome_of(claims / "1") == outcome_of(claims / "0") == (b"a warning", b"[]\n")
