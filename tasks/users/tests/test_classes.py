import json
import time
from threading import RLock

import pytest
from cluster_os.class_changes import with_class_changes
from cluster_os.system import Failure

from ..controller.accounts import digest
from ..controller.class_desk import ClassDesk
from ..controller.classes import account_of
from ..controller.service import Logins
from ..controller.store import Store

GIDS = {"physics": 10001, "physics-teachers": 10002, "algebra": 10003}
LATE = {"name": "Zoë  Late ", "email": "Zoe@example.edu", "number": "0099"}


def user(name, uid, groups="", **more):
    own = [{"name": each, "gid": GIDS[each]} for each in groups.split()]
    return {"name": name, "uid": uid, "groups": own, "comment": "", "password": ""} | more


USERS = [
    user("ada", 2000, "physics physics-teachers", email="ada@example.edu"),
    user("lise", 2001, "physics algebra", comment="Lise", email="lise@example.edu"),
    user("otto", 2002, "physics", student_number="0072"),
    user("olga", 2003, "algebra"),
    user("physics-01", 2011, seat="physics"),
    user("physics-02", 2012, seat="physics"),
]


class Node(ClassDesk):
    def __init__(self, path):
        super().__init__(Store(path), RLock(), lambda: None, USERS)

    def is_applied(self):
        return True

    def ask(self, action, **fields):
        return self.answer({"course": "physics", "action": action} | fields | {"uid": 0})

    def agree(self, action, **fields):
        before = self.accounts()
        asked = self.ask(action, **fields)
        assert asked["question"] and self.accounts() == before
        return self.ask(action, **fields, confirmed=asked["confirmed"])

    def seat(self, person, token="token"):
        offer = self.ask("offer", **person)
        seat = {"seat": str(offer["uid"]), "at": str(int(time.time())), "digest": digest(token)}
        self.ask("give", **seat, **offer["person"])
        return seat | offer["person"]

    def accounts(self):
        return {e["name"]: e for e in with_class_changes(self.users, self.changes(self.users))}

    def members(self, group):
        every = self.accounts()
        return [k for k in every if group in [e["name"] for e in every[k]["groups"]]]


@pytest.fixture
def node(tmp_path):
    return Node(tmp_path / "one")


def test_only_a_used_seat_is_a_student_and_it_has_no_email_that_a_provider_could_match(node):
    assert list(node.accounts().values()) == USERS
    node.seat(LATE)
    assert node.members("physics") == ["ada", "lise", "otto", "physics-01"]
    seat = node.accounts()["physics-01"]
    assert (seat["comment"], seat["student_number"]) == ("Zoë Late", "0099")
    assert (seat["typed_email"], seat.get("email")) == ("zoe@example.edu", None)
    assert list(node.ask("describe")["students"]) == ["lise", "otto", "physics-01"]


def test_a_seat_is_used_once_also_after_a_removal_or_a_reset_by_the_operator(node):
    first = node.seat(LATE)
    node.ask("give", **first | {"name": "Another", "digest": digest("other")})
    assert node.accounts()["physics-01"]["comment"] == "Zoë Late"
    node.agree("remove", student="physics-01")
    node.users = [*USERS[:4], USERS[4] | {"invitation": "1:5:" + digest("x")}, USERS[5]]
    assert node.ask("describe")["free"] == [2012]
    node.seat({"name": "B", "email": "b@example.edu"})
    with pytest.raises(Failure, match="no free seat left"):
        node.seat({"name": "C", "email": "c@example.edu"})


@pytest.mark.parametrize(
    "change",
    [{"password": "$6$x"}, {"ssh_keys": ["k"]}, {"email": "a@b.cd"}, {"expires": "2020-01-01"}],
)
def test_a_seat_that_has_ended_or_that_the_operator_has_given_away_is_not_free(node, change):
    node.users = [*USERS[:4], USERS[4] | change, USERS[5]]
    assert node.ask("describe")["free"] == [2012]


def test_a_seat_that_the_next_hub_gives_again_undoes_nothing_that_came_later(node, tmp_path):
    decided, other, key = node.seat(LATE), Node(tmp_path / "two"), account_of(USERS[4]).key
    node.store.set(key, password := "$y$" + "h" * 30)
    node.ask("correct", student="physics-01", **LATE | {"number": "98"})
    other.ask("give", **decided)
    sent = [json.loads(json.dumps(each.store.records)) for each in (other, node)]
    for each, records in zip((node, other), sent, strict=True):
        each.store.merge(records)
        assert each.store.records[key].hash == password
        assert each.accounts()["physics-01"]["student_number"] == "98"


def test_a_backup_has_seats_teams_and_removals_and_the_seats_link(node, tmp_path, monkeypatch):
    node.seat(LATE)
    node.ask("join", team="a", students="lise physics-01")
    node.agree("remove", student="otto")

    def controller(folder):
        monkeypatch.setattr("tasks.users.controller.machine.STATE", tmp_path / folder)
        logins = Logins()
        logins.desk.users, logins.accounts = USERS, list(map(account_of, USERS))
        return logins

    old, new = controller("old"), controller("new")
    old.store.merge(json.loads(json.dumps(node.store.records)))
    new.store.merge(json.loads(json.dumps(old.current())))
    assert new.desk.changes(USERS) == node.changes(USERS)
    assert new.invited("token").name == "physics-01"


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"email": "LISE@example.edu"}, r"address lise@example.edu is that of Lise \(lise\)"),
        ({"email": "ada@example.edu"}, "is that of ada"),
        ({"number": "72"}, "student number 72 is that of otto"),
        ({"number": "72", "is_claim": "1"}, "^(?!.*otto).* already has an account"),
        ({"name": " \u200d "}, "name is required"),
        ({"name": "x" * 201}, "at most 200"),
        ({"name": "a:0:0"}, "colon"),
        ({"name": "a\u202eb"}, "invisible"),
        ({"email": "zoe"}, "must have the form"),
        ({"number": "=1+1"}, "student number has"),
    ],
)
def test_a_duplicate_or_a_bad_value_is_refused(node, change, message):
    with pytest.raises(Failure, match=message):
        node.seat(LATE | change)
    assert not node.store.records


def test_only_typed_values_are_corrected_and_never_into_a_duplicate(node):
    node.seat(LATE)
    with pytest.raises(Failure, match="is that of otto"):
        node.ask("correct", student="physics-01", **LATE | {"number": "0072"})
    with pytest.raises(Failure, match="operator has entered"):
        node.ask("correct", student="lise", **LATE)
    node.ask("correct", student="physics-01", **LATE | {"name": "Zoë Early"})
    assert node.accounts()["physics-01"]["comment"] == "Zoë Early"


def test_a_second_account_from_the_operators_list_is_pointed_out(node):
    node.seat(LATE)
    node.users = [*USERS, user("zoe", 2004, "physics", student_number="99")]
    assert node.ask("describe")["doubles"] == [["student number 99", ["physics-01", "zoe"]]]
    node.agree("remove", student="zoe")
    assert node.ask("describe")["doubles"] == []


def test_a_removal_takes_the_course_and_its_teams_locks_a_seat_and_can_be_undone(node):
    node.seat(LATE)
    node.ask("join", team="Team A", students="lise physics-01")
    before = node.accounts()
    assert node.members("physics.team-a") == ["ada", "lise", "physics-01"]
    for name in ("lise", "physics-01"):
        node.agree("remove", student=name)
    assert (node.members("physics"), node.members("physics.team-a")) == (["ada", "otto"], ["ada"])
    assert node.accounts()["lise"] == USERS[1] | {"groups": USERS[1]["groups"][1:]}
    assert not account_of(node.accounts()["physics-01"]).is_active
    with pytest.raises(Failure, match="can be brought back"):
        node.seat(LATE)
    for name in ("lise", "physics-01"):
        node.ask("bring-back", student=name)
    assert node.accounts() == before


def test_a_removed_seat_stays_locked_when_its_course_has_ended(node):
    node.seat(LATE)
    node.agree("remove", student="physics-01")
    node.users = USERS[3:]
    assert not account_of(node.accounts()["physics-01"]).is_active


def test_a_closed_team_has_nobody_and_its_files_go_to_others_only_after_a_question(node):
    node.ask("join", team="a", students="lise otto")
    node.agree("leave", team="a", student="otto")
    assert node.members("physics.a") == ["ada", "lise"]
    node.agree("close", team="a")
    assert node.members("physics.a") == []
    node.agree("join", team="a", students="otto")
    assert node.members("physics.a") == ["ada", "otto"]


def test_a_later_person_of_the_same_name_is_in_no_team(node):
    node.ask("join", team="a", students="lise")
    node.users = [each | {"uid": 2999} if each["name"] == "lise" else each for each in USERS]
    assert node.members("physics.a") == ["ada"]


@pytest.mark.parametrize("login", ["olga", "ada", "physics-02", "root"])
def test_only_a_student_of_the_course_is_removed_or_put_in_a_team(node, login):
    for action in ("remove", "bring-back", "join"):
        with pytest.raises(Failure, match="is not a student of physics"):
            node.ask(action, student=login, students=login, team="a")


@pytest.mark.parametrize("name", ["", "../a", "a-teachers", "a" * 25, "grün", "taken"])
def test_a_team_cannot_have_any_name(node, name):
    node.users = [*USERS, user("physics.taken", 2500)]
    with pytest.raises(Failure, match="name"):
        node.ask("join", team=name, students="lise")


def test_a_team_is_refused_before_a_teacher_has_too_many_groups(node):
    for number in range(77):
        node.ask("join", team=str(number), students="otto")
    with pytest.raises(Failure, match="ada would be in more than the 80 groups"):
        node.ask("join", team="more", students="lise")
