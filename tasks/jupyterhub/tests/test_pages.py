from ..controller.gate_jobs import duration, parse
from ..hub import reasons
from ..hub.plots import path_of, plots_of, ticks_of


def test_a_job_name_cannot_forge_a_row():
    text = "7_[3-9%2]<m>a|b\n8|c<m>PENDING<m>0:00<m>\n9<m><m>CANCELLED by 0<m>00:00:04<m>"
    assert parse(text, "<m>", ["id", "name", "state", "time"]) == [
        {"id": "7_[3-9%2]", "link": "7", "name": "a|b\n8|c", "state": "PENDING", "time": "0:00:00"},
        {"id": "9", "link": "9", "name": "", "state": "CANCELLED", "time": "0:00:04"},
    ]


def test_times_have_one_format():
    times = ["0:37", "1:02:03", "2-01:00:09", "INVALID"]
    assert list(map(duration, times)) == ["0:00:37", "1:02:03", "49:00:09", "INVALID"]


def test_the_time_axis_has_a_few_round_labels():
    assert ticks_of(3600) == [(300, "now"), (150, "30 min ago"), (0, "60 min ago")]
    assert ticks_of(7 * 86400)[-1] == (42.9, "6 d ago")
    assert {len(ticks_of(3600 * hours)) for hours in range(1, 169)} == {3, 4}


def test_a_gap_in_the_history_is_a_gap_in_the_line():
    assert path_of([0, 2, None, 1], 2) == "M75.0 100.0h0L150.0 0.0M300.0 50.0h0"


def test_a_cluster_without_slurm_has_no_plot_of_jobs():
    series = {"cpu": [0.5], "memory": [None], "nodes": [3], "running": [None], "waiting": [None]}
    assert [(each["title"], each["top"]) for each in plots_of(series)] == [
        ("Use in %", 100),
        ("Nodes", 4),
    ]


def test_a_reason_is_explained_and_an_unknown_one_is_kept():
    assert reasons.of_job("AssocMaxJobsLimit").endswith("your jobs (AssocMaxJobsLimit)")
    assert reasons.of_job("Licenses") == "Licenses"
    assert "free CPUs;" in reasons.of_pod("0/3 nodes are available: 3 Insufficient cpu.")
    assert "timetable" in reasons.of_job("ReqNodeNotAvail, May be reserved for other job")
