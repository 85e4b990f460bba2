import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster_os.system import Failure, run
from cluster_os.view import Node

from ..controller import jobs, save
from ..controller.settings import RUN, STATE
from .machine import ROLE, ROOT, Machine


def maintenance(*words: str) -> str:
    script = (ROLE / "hooks/maintenance").read_text().replace("/run/cluster-os-backup", str(RUN))
    return run("sh", "-c", script, "hook", *words)


def starts_a_job(machine: Machine) -> bool:
    started: list[object] = []
    machine.patch(threading.Thread, "start", lambda thread: started.append(thread))
    machine.jobs.start_due(machine.view, machine.target)
    return bool(started)


def test_a_first_backup_or_check_that_never_ends_is_reported(machine: Machine) -> None:
    machine.pass_hours(30)
    machine.restart()
    assert machine.warnings() == ""
    machine.pass_hours(7)
    assert machine.warnings().startswith("no backup has finished")
    machine.pass_hours(14 * 24)
    assert "no check has passed" in machine.warnings()


def test_a_failure_outlives_a_restart_and_does_not_stop_the_check(machine: Machine) -> None:
    (ROOT / "fail-source").touch()
    for _ in range(2):
        with pytest.raises(Failure):
            machine.ask("backup")
    machine.pass_hours(0.035)
    assert machine.jobs.due(machine.view) == "check"
    warnings = machine.warnings()
    machine.restart()
    assert machine.warnings() == warnings != ""


def test_backups_that_outlast_their_interval_take_turns_with_checks(machine: Machine) -> None:
    configuration = save.save_configuration
    machine.patch(save, "save_configuration", lambda: (configuration(), machine.pass_hours(200)))
    machine.pass_hours(1)
    for kind in ["backup", "check", "backup", "restore-test"]:
        assert machine.jobs.due(machine.view) == kind
        machine.jobs.run(kind, machine.view, machine.target, None)
        assert "36 hours" not in machine.warnings()


def test_requests_that_wait_together_make_one_backup(machine: Machine) -> None:
    waiting = [threading.Event() for _ in range(3)]
    with ThreadPoolExecutor() as pool, machine.jobs.turn("check", print):
        for each in waiting:
            words = ("backup", machine.view, machine.target, lambda _, own=each: own.set())
            pool.submit(machine.jobs.run, *words)
            assert each.wait(60)
    assert len(machine.ask("list")) == 1


def test_no_job_starts_while_another_node_runs_one(machine: Machine) -> None:
    machine.pass_hours(1)
    for state, expected in [("up", False), ("down", True)]:
        machine.view.nodes["2"] = Node("2", "node2", "", state, {"busy": True})
        assert starts_a_job(machine) == expected


def test_status_shows_progress_with_an_estimate(machine: Machine) -> None:
    from cluster_os.progress import estimate

    with machine.jobs.turn("check", print) as say:
        say(f"a quarter{estimate(1, 4, time.monotonic() - 3600)}")
        assert machine.values()["status"].endswith("check is running: a quarter, about 3 h left")


def test_a_shutdown_names_a_backup_holds_the_next_and_stops_at_a_recovery(machine: Machine) -> None:
    machine.pass_hours(1)
    with machine.jobs.turn("backup", print):
        assert "a backup is running" in maintenance("hold", "cluster")
    assert not starts_a_job(machine)
    maintenance("release", "cluster")
    assert starts_a_job(machine)
    assert maintenance("hold", "node") == ""
    with machine.jobs.turn("recovery", print), pytest.raises(Failure, match="a recovery"):
        maintenance("hold", "cluster")


def test_the_record_of_an_earlier_release_still_counts(machine: Machine) -> None:
    good = dict.fromkeys(["backup", "check"], int(time.time()))
    jobs.RECORD.write_text(json.dumps({"target": machine.target.id, **good}))
    (STATE / "jobs-v1.json").unlink(missing_ok=True)
    machine.restart()
    assert machine.values()["protection"] == {"warnings": [], "last_good": good}
