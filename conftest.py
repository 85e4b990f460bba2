"""For all Python tests. Under `make test`, each is also reported as test/harness.ts does it."""

import json
import os
import sys
from contextlib import suppress
from pathlib import Path

import pytest

# Compiled files would change the digest of a role's folder.
sys.dont_write_bytecode = True

os.environ["HYPOTHESIS_STORAGE_DIRECTORY"] = str(Path(__file__).with_name(".cache") / "hypothesis")
with suppress(ImportError):
    from hypothesis import HealthCheck, settings

    # Every run draws the same cases, unless --hypothesis-seed names others.
    settings.register_profile(
        "seeded",
        max_examples=int(os.environ.get("COUNT") or 200),
        derandomize=not any(word.startswith("--hypothesis-seed") for word in sys.argv),
        database=None,
        deadline=None,
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("seeded")

phases = []


def report(event, **fields):
    if path := os.environ.get("HARNESS_REPORT"):
        with open(path, "a") as file:
            print(json.dumps({"event": event, "suite": "pytest", **fields}), file=file)


def pytest_collection_modifyitems(items):
    """NAME='words of a title||of another'. A space also matches an underscore."""
    wanted = os.environ.get("HARNESS_NAME", "").replace("_", " ").split("||")
    chosen = [i for i in items if any(words in i.nodeid.replace("_", " ") for words in wanted)]
    report("filtered", count=len(items) - len(chosen))
    items[:] = chosen


def pytest_runtest_logstart(nodeid):
    phases.clear()
    report("start", name=nodeid)


def pytest_runtest_logreport(report):
    phases.append(report)


def pytest_runtest_logfinish(nodeid):
    errors = "\n".join(each.longreprtext for each in phases if each.failed)
    if not errors and (skipped := [each for each in phases if each.skipped]):
        report("skip", name=nodeid, reason=skipped[0].longrepr[2])
    else:
        ms = round(1000 * sum(each.duration for each in phases))
        report("end", name=nodeid, ms=ms, **({"error": errors} if errors else {}))


def pytest_sessionfinish(session):
    if os.environ.get("HARNESS_NAME") and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
    report("done")
