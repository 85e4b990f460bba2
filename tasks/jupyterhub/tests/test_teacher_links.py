"""For whom a teacher can make a link."""

import grp
import os
import pwd

import pytest
from cluster_os.system import Refusal

from ..controller import gate_class

MEMBERS = {
    "physics": "ada emmy paul lise otto vera",
    "physics-teachers": "ada emmy paul",
    "physics.red": "ada emmy paul lise",
    "algebra": "emmy paul otto max",
    "algebra-teachers": "emmy max",
    "optics": "vera",
}
GROUPS = {
    name: grp.struct_group((name, "", gid, members.split()))
    for gid, (name, members) in enumerate(MEMBERS.items(), 2000)
}
USERS = {
    name: pwd.struct_passwd((name, "", uid, uid, "", "", ""))
    for uid, name in enumerate(sorted(set(" ".join(MEMBERS.values()).split())), 3000)
}


@pytest.fixture
def resets(monkeypatch):
    """The users whom the role users was asked to reset."""
    asked, by_gid = [], {each.gr_gid: each for each in GROUPS.values()}
    settings = {"users": {k: e.pw_uid for k, e in USERS.items()}, "hub": {"admins": []}}

    def gids_of(name, _):
        return [gid for gid, group in by_gid.items() if name in group.gr_mem]

    monkeypatch.setattr(os, "getgrouplist", gids_of)
    monkeypatch.setattr(grp, "getgrall", GROUPS.values)
    monkeypatch.setattr(grp, "getgrgid", by_gid.get)
    monkeypatch.setattr(grp, "getgrnam", GROUPS.get)
    monkeypatch.setattr(pwd, "getpwall", USERS.values)
    monkeypatch.setattr(pwd, "getpwnam", USERS.get)
    monkeypatch.setattr(gate_class, "account_of", USERS.get)
    monkeypatch.setattr(gate_class, "settings", lambda: settings)
    monkeypatch.setattr(gate_class, "has_sudo_rule", lambda _: False)
    monkeypatch.setattr(gate_class, "log", lambda *_, **__: None)
    monkeypatch.setattr(gate_class, "ask_users", lambda _, sent, __: asked.append(sent["user"]))
    return asked


def act(action, teacher, student):
    request = {"action": action, "user": teacher, "course": "physics", "student": student}
    gate_class.act(request | {"is_admin": False})


@pytest.mark.parametrize(
    ("teacher", "student"), [("ada", "lise"), ("ada", "vera"), ("emmy", "otto")]
)
def test_a_teacher_of_all_of_a_students_courses_makes_a_link(resets, teacher, student):
    act("link", teacher, student)
    assert resets == [student]


# Paul is in algebra too, but as a student.
@pytest.mark.parametrize("teacher", ["ada", "paul"])
def test_a_student_of_another_teachers_course_is_left_to_the_operator(resets, teacher):
    with pytest.raises(Refusal, match="otto is also in algebra, which you do not teach. Only the"):
        act("link", teacher, "otto")
    act("stop", teacher, "otto")
    assert resets == []
