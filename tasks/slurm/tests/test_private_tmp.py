import pytest

from ..controller.private_tmp import keep_common_tmp

PRIVATE = "BasePath=/var/lib/slurm/job-tmp/private\n"


@pytest.mark.parametrize(
    ("conf", "has_next", "expected"),
    [
        ("ClusterName=cluster\n", False, "BasePath=none\n"),
        ("JobContainerType=job_container/tmpfs\n", False, PRIVATE),
        ("ClusterName=cluster\n", True, PRIVATE),
    ],
)
def test_only_a_node_whose_jobs_had_no_plugin_keeps_the_common_tmp(
    tmp_path, conf, has_next, expected
):
    (tmp_path / "slurm.conf").write_text(conf)
    (tmp_path / "node-job_container.conf").write_text(PRIVATE)
    if has_next:
        (tmp_path / "node-job_container.next").write_text(PRIVATE)
    keep_common_tmp(tmp_path)
    assert (tmp_path / "node-job_container.conf").read_text() == expected
