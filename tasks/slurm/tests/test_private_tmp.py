import pytest

from ..controller import private_tmp

PRIVATE, COMMON = "BasePath=/var/lib/slurm/job-tmp/private\n", "BasePath=none\n"
ON, OFF = "JobContainerType=job_container/tmpfs\n", "ClusterName=cluster\n"


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    for name in ("IN_USE", "WANTED", "SERVED"):
        monkeypatch.setattr(private_tmp, name, tmp_path / name)
    private_tmp.WANTED.write_text(PRIVATE)


@pytest.mark.parametrize(("served", "expected"), [(OFF, COMMON), (ON, PRIVATE), ("", PRIVATE)])
def test_only_a_node_whose_jobs_have_no_plugin_keeps_the_common_tmp(served, expected):
    private_tmp.SERVED.write_text(served)
    private_tmp.IN_USE.write_text(PRIVATE)
    private_tmp.keep_common()
    assert private_tmp.IN_USE.read_text() == expected


@pytest.mark.parametrize(("served", "expected"), [(OFF, COMMON), (ON, PRIVATE)])
def test_an_idle_node_switches_only_after_the_leader(served, expected):
    private_tmp.SERVED.write_text(served)
    private_tmp.IN_USE.write_text(COMMON)
    private_tmp.switch()
    assert private_tmp.IN_USE.read_text() == expected
    assert private_tmp.is_current() == (served == ON)
