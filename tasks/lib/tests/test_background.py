import threading

from cluster_os.background import Background
from cluster_os.system import run


def test_work_has_idle_priority_and_repeats_only_when_due() -> None:
    background, before = Background[str](), run("ionice")
    for work, inputs, result in [
        (lambda: run("ionice"), 1, "idle\n"),
        (str, 1, "idle\n"),
        (str, 2, ""),
    ]:
        background.run_if_due(work, 3600, inputs)
        background._thread.join()
        assert background.result == result
    assert run("ionice") == before


def test_work_is_not_started_twice() -> None:
    background, end = Background[bool](), threading.Event()
    background.run_if_due(end.wait, 0, 1)
    background.run_if_due(bool, 0, 2)
    assert background.result is None
    end.set()
