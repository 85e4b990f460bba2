from dataclasses import asdict

from hypothesis import given
from hypothesis import strategies as st

from .room import SMALL, Amount, Notebook, Room, ledger, request_of

SETTINGS = {"reserved_cpus": 0, "reserved_mb": 3328, "kept_cpus": 1, "jobs_mb": 8522}
PC = {
    "cpus": 4,
    "cores": 4,
    "kept_cores": 1,
    "memory_mb": 15800,
    "jobs_mb": 8522,
    "whole_mb": 12472,
}
PC["kubernetes"] = SETTINGS | {"left_out": "", "has_budget": True}
HOUR = 3600


def room_of(workers, *reservations):
    """With one server, whose share is full."""
    room = Room((1 + workers) * [PC], 1)
    assert [room.start().node for _ in range(2)] == ["pc0", "pc0"]
    for node in room.slurm["nodes"]:
        node["reservations"] = [
            dict(zip(["name", "start", "end", "users"], each, strict=True)) for each in reservations
        ]
    return room


def stages(room, count, user="ada", size=SMALL):
    plan = room.plan()
    return [plan.add(Notebook(user, size)).stage for _ in range(count)], plan.bookings


def test_small_notebooks_book_a_quarter_of_their_cpu_and_all_of_their_memory():
    assert request_of(SMALL) == Amount(250, 1024, 0, 1)
    assert request_of(SMALL | {"cpus": 2, "memory": 4}) == Amount(2000, 4096, 0, 1)


def test_a_large_notebook_does_not_pass_the_queue_of_jobs():
    for size in ({"cpus": 2}, {"memory": 8}):
        assert stages(room_of(1), 1, size=SMALL | size) == (["never"], [])


def test_notebooks_fill_one_node_and_leave_whole_ones_to_jobs():
    room = room_of(2)
    assert {room.start().node for _ in range(9)} == {"pc0"}
    assert len({room.start().node for _ in range(12)}) == 1


def test_with_a_full_queue_notebooks_wait_together_for_cores_on_any_node():
    room = room_of(2)
    room.fill_with_jobs()
    found, bookings = stages(room, 7)
    assert found == 7 * ["queued"]
    assert [each.nodes for each in bookings] == 4 * [("pc0", "pc1", "pc2")]


def test_a_sleeping_node_is_woken_only_when_the_others_are_full():
    room = room_of(1)
    room.kubernetes["nodes"][1]["is_open"], room.jobs["pc1"]["is_asleep"] = False, True
    assert stages(room, 22)[0] == 9 * ["booking"] + 12 * ["waking"] + ["full"]


def test_a_node_that_is_down_or_drained_lends_nothing():
    room = room_of(2)
    room.kubernetes["nodes"][1]["is_open"] = room.jobs["pc2"]["lends"] = False
    assert {each.nodes for each in stages(room, 30)[1]} == {("pc0",)}


def test_a_class_spreads_over_its_room_and_others_get_only_the_usual_share():
    room = room_of(2, ("timetable-for-a", -60, HOUR, ["ada"]))
    found, bookings = stages(room, 7)
    assert found == 7 * ["booking"]
    assert [each.nodes for each in bookings[:2]] == [("pc1",), ("pc2",)]
    assert {each.reservation for each in bookings} == {"timetable-for-a"}
    assert stages(room, 7, "bob")[0] == 6 * ["booking"] + ["reserved"]


def test_a_notebook_beyond_the_usual_share_ends_before_the_next_period():
    room = room_of(0, ("timetable-for-a", -60, HOUR, ["ada"]), ("timetable-b", HOUR, 9000, []))
    assert room.start().seconds == HOUR
    later = room_of(0, ("timetable-for-a", 2 * HOUR, 3 * HOUR, []))
    assert later.start().stage == "reserved"
    assert later.start(SMALL | {"hours": 2}).seconds == 2 * HOUR


def test_a_pod_that_the_hub_has_not_placed_gets_holders_but_the_hub_itself_none():
    room = room_of(1)
    pod = {"node": "pc1", "request": asdict(Amount(1500, 7000, 0, 1)), "is_system": True}
    room.kubernetes["pods"].append(pod)
    assert room.plan().bookings == []
    pod["is_system"] = False
    assert [each.nodes for each in room.plan().bookings] == 3 * [("pc1",)]


def test_a_notebook_does_not_wait_behind_a_holder_that_another_pod_lacks():
    room = room_of(1)
    room.fill_with_jobs()
    pod = {"node": "pc1", "request": asdict(Amount(100, 100, 0, 1)), "is_system": False}
    room.kubernetes["pods"].append(pod)
    assert stages(room, 1)[0] == ["queued"]


def test_a_holder_takes_no_more_memory_than_its_notebooks_can_fill():
    assert stages(room_of(1), 1, size=SMALL | {"memory": 0.5})[1] == []
    assert stages(room_of(1), 2, size=SMALL | {"memory": 0.5})[1][0].memory_mb == 2048


def test_a_new_server_has_a_holder_until_slurm_can_resize_it():
    room = room_of(1)
    room.kubernetes["nodes"][1]["share"]["is_kept"] = True
    assert room.plan().bookings == []
    room.allocate("pc1", 500)
    room.book(room.plan())
    room.give_back()
    assert [each["node"] for each in room.slurm["holders"]] == ["pc1"]
    room.allocate("pc1", 500, -1)
    room.give_back()
    assert room.slurm["holders"] == []


def test_without_an_answer_of_slurm_only_the_shares_of_servers_are_used():
    room = Room(2 * [PC], 1)
    room.slurm["nodes"] = []
    assert stages(room, 3) == (["placed", "placed", "full"], [])


def test_large_notebooks_count_as_jobs_in_the_capacity():
    room = Room(2 * [PC], 1)
    medium = SMALL | {"cpus": 2, "memory": 4}
    assert ledger.capacities(room.kubernetes, room.slurm, medium) == {"pc0": 1, "pc1": 2}


STEPS = st.tuples(st.sampled_from(["start", "start", "stop", "job", "end"]), st.integers(0, 99))


@given(st.lists(STEPS, max_size=60))
def test_pods_never_exceed_what_is_booked_for_them_and_nothing_stays_booked(steps):
    room, jobs = Room(3 * [PC], 1), []
    pods = room.kubernetes["pods"]
    for step, number in steps:
        job = f"pc{number % 3}", 100 * number + 1
        if step == "start":
            room.start(SMALL | {"memory": 0.5 * (1 + number % 6)})
        elif step == "stop" and len(pods) > 1:
            pods.pop(1 + number % (len(pods) - 1))
        elif step == "job" and room.allocate(*job):
            jobs.append(job)
        elif step == "end" and jobs:
            room.allocate(*jobs.pop(number % len(jobs)), -1)
        room.give_back()
        for node in room.plan().nodes:
            taken = [Amount(1000, memory_mb) for name, memory_mb in jobs if name == node.name]
            assert sum(taken, node.used) <= node.limit + Amount(memory_mb=100)
    del pods[1:]
    room.give_back()
    assert room.slurm["holders"] == []
