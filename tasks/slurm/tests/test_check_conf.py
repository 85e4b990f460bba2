"""Which line check_conf.py blames. test/lab/slips.test.ts runs it with SLURM's own programs."""

from pathlib import Path

import pytest

from .. import check_conf

WORKING = ["ClusterName=cluster", "MaxNodeCount=1024"]


@pytest.fixture(autouse=True)
def slurm(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "mpi_pmi2.so").touch()
    monkeypatch.setattr(check_conf, "PLUGINS", str(tmp_path))
    monkeypatch.setattr(check_conf, "parse", lambda lines: "unknown" * ("Sise=1" in lines))
    monkeypatch.setattr(check_conf, "start", lambda lines: "fatal" * ("Licenses=:" in lines))


def blamed(added: list[str], working: list[str] = WORKING, is_thorough: bool = True) -> list[str]:
    keys = set(map(check_conf.key_of, added))
    return check_conf.find_problem(WORKING + added, working, keys, is_thorough)[0]


@pytest.mark.parametrize("line", ["Sise=1", "Licenses=:", "MpiDefault=pmi", "prolog=/no/such"])
def test_the_wrong_line_is_found_among_right_ones(line: str) -> None:
    right = ["MpiDefault=pmi2", "TaskPlugin=task/none", "Epilog=/bin/true", "Prolog=/etc/p.d/*"]
    assert blamed([*right, line]) == [line]


def test_only_the_parser_judges_a_first_file_a_line_in_use_and_a_site_that_wants_no_trial() -> None:
    doubtful = ["Licenses=:", "Prolog=/no/such"]
    assert blamed(doubtful, []) == blamed(doubtful, is_thorough=False) == []
    assert blamed([*doubtful, "MinJobAge=9"], WORKING + doubtful) == []
    assert blamed(["Sise=1"], [], False) == ["Sise=1"]


def test_a_queue_keeps_its_clusters_name(tmp_path: Path) -> None:
    assert check_conf.missing("ClusterName=room", tmp_path) == ""
    (tmp_path / "clustername").write_text("cluster|17")
    assert check_conf.missing("ClusterName=Cluster", tmp_path) == ""
    assert "that of cluster" in check_conf.missing("ClusterName=room", tmp_path)


def test_a_job_container_is_found_under_the_name_of_slurm_25_11(tmp_path: Path) -> None:
    line = "JobContainerType=job_container/tmpfs"
    assert blamed([line]) == [line]
    (tmp_path / "namespace_tmpfs.so").touch()
    assert blamed([line]) == []
