import pytest

from ..controller.gate_reports import slurm_node
from ..hub import reasons
from ..hub.plots import path_of, plots_of, ticks_of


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


def test_a_plot_has_no_present_value_after_a_gap():
    series = dict.fromkeys(["cpu", "memory", "running", "waiting"], [None]) | {"nodes": [3, None]}
    assert [(e["last"], e["max"]) for e in plots_of(series)[0]["lines"]] == [(None, 3)]


def test_a_reason_is_explained_and_an_unknown_one_is_kept():
    assert reasons.of_job("AssocMaxJobsLimit").endswith("your jobs (AssocMaxJobsLimit)")
    assert reasons.of_job("Licenses") == "Licenses"
    assert "timetable" in reasons.of_job("ReqNodeNotAvail, May be reserved for other job")


@pytest.mark.parametrize(
    ("state", "is_open"),
    [
        ("IDLE+POWERED_DOWN", True),
        ("MIXED+NOT_RESPONDING+POWERING_UP", True),
        ("IDLE+NOT_RESPONDING", False),
        ("DOWN+POWERED_DOWN", False),
    ],
)
def test_a_node_that_sleeps_or_wakes_takes_work(state, is_open):
    line = (
        f"NodeName=a CPUAlloc=0 CPUEfctv=2 AvailableFeatures= RealMemory=9 AllocMem=0 State={state}"
    )
    assert slurm_node(f"{line} ThreadsPerCore=1 CfgTRES= AllocTRES=")["is_open"] == is_open
