import runpy
from pathlib import Path

import pytest

describe = runpy.run_path(str(Path(__file__).parents[1] / "seff"))["describe"]


def shown(seconds, *steps, **fields):
    """Each step is its name, its seconds and its memory."""
    job = {"JobID": "7", "JobIDRaw": "7", "Cluster": "c", "User": "u", "Group": "u", "NNodes": "1"}
    job |= {"State": "COMPLETED", "ExitCode": "0:0", "AllocCPUS": "1", "AllocTRES": "mem=1000M"}
    job |= {"ElapsedRaw": str(seconds), "TotalCPU": "00:02.000"} | fields
    rows = [
        {"JobID": f"7.{name}", "ElapsedRaw": str(took), "TotalCPU": "00:00:00"}
        | {"TRESUsageInTot": memory and f"cpu=00:00:02,mem={memory}"}
        for name, took, memory in steps
    ]
    return dict(line.split(": ", 1) for line in describe(job, rows))


@pytest.mark.parametrize(
    ("seconds", "steps", "efficiency"),
    [
        (60, [("batch", 60, "900M"), ("extern", 60, "2M")], "90.00% of 1000.00 MB"),
        (60, [("batch", 60, "2M"), ("0", 1, "0"), ("1", 58, "500M")], "50.00% of 1000.00 MB"),
        (3, [("batch", 3, "0"), ("extern", 3, "2M")], "not measured"),
        (3, [("batch", 3, "2M")], "not measured"),
        (60, [("batch", 60, "0"), ("extern", 60, "2M")], "not measured"),
        (60, [("batch", 60, "2M"), *((n, 3, "0") for n in range(20))], "not measured"),
    ],
)
def test_memory_is_given_only_where_the_samples_cover_the_work(seconds, steps, efficiency):
    assert shown(seconds, *steps)["Memory Efficiency"] == efficiency


def test_a_lost_node_and_a_job_of_no_second_have_no_cpu_efficiency():
    assert shown(60, ("batch", 60, ""), State="NODE_FAIL")["CPU Utilized"] == "not measured"
    assert shown(0, ("batch", 0, "0"))["CPU Efficiency"] == "not measured"
    assert shown(4, ("batch", 4, "0"))["CPU Efficiency"].startswith("50.00% of 00:00:04")


def test_a_crash_names_its_signal():
    crashed = shown(1, ("batch", 1, "0"), State="FAILED", ExitCode="0:11")
    assert crashed["State"] == "FAILED (killed by signal 11)"
