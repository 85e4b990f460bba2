"""Random histories of five machines, in which the actor's decisions may lose no written file.

The model of GlusterFS: a write needs most bricks, or the first of two, and one whole copy among them.
Bricks heal only while all are up.
"""

from dataclasses import asdict, replace

from hypothesis import example, given, settings
from hypothesis import strategies as st

from ..controller import decide
from ..controller.view import Volume
from .views import SPARE, A, at, make_view

NODES = at(1, 2, 3, 4, 5)


class Room:
    def __init__(self, count):
        self.states = dict.fromkeys(NODES, "down") | dict.fromkeys(NODES[:count], "up")
        self.volume = Volume(A, 1, tuple(NODES[: min(count, 3)]))
        self.files = {each: set() for each in self.volume.servers}
        self.written = 0
        self.overdue, self.emptied, self.excluded, self.full = set(), set(), set(), set()

    def working(self):
        return [e for e in self.volume.servers if self.states[e] == "up" and e not in self.emptied]

    def held(self):
        return set().union(*self.files.values())

    def is_healed(self):
        is_all_up = len(self.working()) == len(self.files)
        return is_all_up and all(each == self.held() for each in self.files.values())

    def view(self):
        def values(node):
            if node not in self.files:
                return SPARE
            overdue = [node] if node in self.emptied else sorted(self.overdue)
            own = {"server": node not in self.emptied, "full": node in self.full}
            volume = asdict(self.volume) | {"servers": list(self.volume.servers)}
            return {"volume": volume, "overdue": overdue, "need": [1, 1], **own}

        group = [str(n) for n, node in enumerate(NODES, 1) if node not in self.excluded]
        published = {n: values(node) for n, node in enumerate(NODES, 1)}
        return make_view(" ".join(self.states.values()), published, " ".join(group))

    def happen(self, event, node):
        if event in ("up", "down", "revoked") and self.states[node] != "revoked":
            self.states[node] = event
            self.overdue.discard(node)
        elif event == "wait":
            self.overdue = {each for each in self.files if self.states[each] == "down"}
        elif event == "empty" and node in self.files:
            self.emptied.add(node)
            self.files[node].clear()
        elif event in ("excluded", "full"):
            getattr(self, event).symmetric_difference_update({node})
        elif event == "heal" and len(self.working()) == len(self.files):
            self.files = {each: self.held() for each in self.files}
        elif event == "write":
            self.write()

    def write(self):
        servers, working = self.volume.servers, self.working()
        is_enough = 2 * len(working) > len(servers) or (len(servers) == 2 and servers[0] in working)
        if is_enough and set(working) - set(self.volume.filling):
            self.written += 1
            for each in working:
                self.files[each].add(self.written)

    def act(self):
        view, volume, before = self.view(), self.volume, self.held()
        if not self.working() or not decide.has_quorum(view, volume):
            return
        kind, about = decide.next_change(view, volume, self.is_healed) or ("", ())
        if kind == "add":
            self.files[about[0]] = set()
            volume = replace(volume, filling=volume.filling + about)
        elif kind == "filled":
            assert self.is_healed()
            volume = replace(volume, filling=(), unhealed=False)
        elif kind == "remove":
            self.files = {each: own for each, own in self.files.items() if each not in about}
            self.emptied -= set(about)
            filling = tuple(each for each in volume.filling if each not in about)
            volume = replace(volume, filling=filling, unhealed=len(self.files) == 2)
        self.volume = replace(volume, servers=tuple(self.files))
        assert self.held() == before, f"{kind} {about} has lost files"
        assert 1 <= len(self.files) <= 3


EVENTS = ["up", "down"] * 3 + ["revoked", "wait", "heal", "empty", "excluded", "full"]
# Each step is an event, its node, whether a user writes next, and whether the actor gets a turn.
STEPS = st.tuples(st.sampled_from(EVENTS), st.sampled_from(NODES), st.booleans(), st.booleans())


def story(text):
    return [(e[:-1], NODES[int(e[-1]) - 1], "up" not in e, True) for e in text.split()]


@settings(max_examples=5 * settings().max_examples)
@given(st.integers(1, 5), st.lists(STEPS, min_size=8, max_size=30))
# The first server has missed a write, and is still behind when only two are left.
@example(3, story("down1 up1 revoked3 down2 wait1 up4"))
@example(3, story("down1 up1 revoked3 revoked2"))
@example(3, story("down3 wait1 up4 heal1 down1 up1 revoked4 revoked2"))
# The other server with that write has lost its disk.
@example(3, [*story("down1 up1"), ("empty", NODES[1], False, False), *story("revoked3")])
# The only whole copy is away.
@example(1, story("heal1 up2 up3 down1 wait1 up4"))
def test_no_change_of_the_servers_loses_a_file(count, steps):
    room = Room(count)
    for event, node, writes, acts in steps:
        room.happen(event, node)
        if writes:
            room.write()
        if acts:
            room.act()


@given(st.integers(1, 5), st.lists(STEPS, max_size=30))
def test_three_whole_copies_return_once_all_machines_are_back(count, steps):
    room = Room(count)
    for event, node, writes, acts in steps:
        if event not in ("revoked", "empty"):
            room.happen(event, node)
        if writes:
            room.write()
        if acts:
            room.act()
    room.excluded, room.full = set(), set()
    for node in NODES:
        room.happen("up", node)
    for _ in range(5):
        room.happen("heal", None)
        room.act()
    assert room.is_healed()
    assert (len(room.files), room.volume.filling, room.volume.unhealed) == (3, (), False)
