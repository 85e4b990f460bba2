from ..controller import heal_queue
from ..controller.heal_progress import Countdown, filling_note, queue_note
from ..controller.view import Size


def test_the_estimate_starts_when_the_queue_shrinks(tmp_path, monkeypatch):
    index, countdown = tmp_path / heal_queue.INDEX, Countdown()
    index.mkdir(parents=True)
    for name in "abcd":
        (index / name).touch()
    for now in (0, 1000):
        monkeypatch.setattr("time.monotonic", lambda now=now: now)
        assert queue_note(tmp_path, countdown).endswith(": 0 of 4 entries")
    (index / "a").unlink()
    monkeypatch.setattr("time.monotonic", lambda: 1090)
    assert queue_note(tmp_path, countdown).endswith(": 1 of 4 entries, about 5 min left")


def test_a_new_copy_is_compared_in_bytes_and_files_and_never_shown_as_whole(tmp_path):
    (tmp_path / "file").write_text("x")
    assert filling_note(tmp_path, Size(10, 4), Countdown()) == "receiving /shared: 30% of 10.0 MiB"
    assert "99%" in filling_note(tmp_path, Size(0, 0), Countdown())
