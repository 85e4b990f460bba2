import reasons
from gate_jobs import parse
from plots import path_of, plots_of


def test_a_job_name_cannot_forge_a_row():
    text = "7_[3-9%2]<m>a|b\n8|c<m>PENDING<m>\n9<m><m>CANCELLED by 0<m>"
    assert parse(text, "<m>", ["id", "name", "state"]) == [
        {"id": "7_[3-9%2]", "link": "7", "name": "a|b\n8|c", "state": "PENDING"},
        {"id": "9", "link": "9", "name": "", "state": "CANCELLED"},
    ]


def test_a_gap_in_the_history_is_a_gap_in_the_line():
    assert path_of([0, 2, None, 1], 2) == "M75.0 100.0h0L150.0 0.0M300.0 50.0h0"


def test_a_cluster_without_slurm_has_no_plot_of_jobs():
    series = {"cpu": [0.5], "memory": [None], "nodes": [3], "running": [None], "waiting": [None]}
    assert [(each["title"], each["top"]) for each in plots_of(series)] == [
        ("Use in %", 100),
        ("Nodes", 3),
    ]


def test_a_reason_is_explained_and_an_unknown_one_is_kept():
    assert reasons.of_job("AssocMaxJobsLimit").endswith("your jobs (AssocMaxJobsLimit)")
    assert reasons.of_job("Licenses") == "Licenses"
    assert "free CPUs;" in reasons.of_pod("0/3 nodes are available: 3 Insufficient cpu.")
    assert "timetable" in reasons.of_job("ReqNodeNotAvail, May be reserved for other job")
