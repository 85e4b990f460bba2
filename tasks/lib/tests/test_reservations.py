import pytest
from cluster_os import reservations

LINE = (
    "ReservationName={} StartTime={} EndTime=9000 Duration=02:00:00 Nodes={} NodeCnt={} CoreCnt=4"
    " Features=(null) PartitionName=(null) Flags={} TRES=cpu=4 Users={} Groups=(null)"
    " Accounts=(null) Licenses=(null) State=ACTIVE MaxStartDelay=(null) Comment=for Users=eve\n"
)
LISTED = (
    LINE.format("timetable-for-a-1-2-1800-120", 2000, "pc[1-2]", 2, "FLEX,SPEC_NODES", "ada,root")
    + LINE.format("timetable-closed-600-140", 600, "(null)", 0, "OVERLAP", "root")
    + LINE.format("repair", 3000, "pc[1-2]", 2, "", "(null)")
)


def test_lessons_closed_hours_and_other_reservations_are_read_by_their_start(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    answers = {"reservations": LISTED, "pc[1-2]": "pc1\npc2\n"}
    monkeypatch.setattr(reservations, "run", lambda *argv, **_: answers[argv[-1]])
    found = [
        (e.is_timetables, e.course, e.planned_start, e.is_flex, sorted(e.nodes), sorted(e.users))
        for e in reservations.read()
    ]
    assert found == [
        (True, "", 600, False, [], ["root"]),
        (True, "a-1-2", 1800, True, ["pc1", "pc2"], ["ada", "root"]),
        (False, "", 3000, False, ["pc1", "pc2"], ["(null)"]),
    ]
    answers["reservations"] = "No reservations in the system\n"
    assert reservations.read() == []
