import json
import pwd
from pathlib import Path

import pytest
from cluster_os import hand_in
from cluster_os.page_requests import Question

from ..cluster_course import publishing, student_copy


class Course:
    """A teacher's and a student's home, and the course physics. This process is both people."""

    def __init__(self, top, monkeypatch):
        self.teacher, self.student, self.patch = top / "ada", top / "lise", monkeypatch
        self.handouts = top / "groups/physics/handouts"
        for each in (
            self.teacher,
            self.student,
            self.handouts,
            self.handouts.with_name("teachers"),
        ):
            each.mkdir(parents=True)
        lise = pwd.struct_passwd(("lise", "", 1, 1, "", "", ""))
        monkeypatch.setattr(hand_in, "GROUPS", top / "groups")
        monkeypatch.setattr(hand_in, "check_teacher", lambda _: None)
        monkeypatch.setattr(hand_in, "students_of", lambda _: [lise])

    def write(self, folder, files):
        for name, content in files.items():
            path = Path(self.teacher, folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(content if isinstance(content, str) else json.dumps(content))

    def do(self, action, **fields):
        self.patch.setenv("HOME", str(self.teacher))
        return publishing.ACTIONS[action]({"course": "physics"} | fields)

    def question(self, action, **fields):
        with pytest.raises(Question) as asked:
            self.do(action, **fields)
        return "\n".join(asked.value.lines)

    def agree(self, action, **fields):
        try:
            return self.do(action, **fields)
        except Question as question:
            return self.do(action, **fields, confirmed=question.token)

    def publish(self, files, folder="week1", **fields):
        self.write(folder, files)
        return self.agree("publish", folder=folder, **fields)

    def open(self, name="week1", **fields):
        self.patch.setenv("HOME", str(self.student))
        answer = student_copy.open_handout({"course": "physics", "name": name} | fields)
        return self.student / answer["folder"], answer["notes"]


@pytest.fixture
def new_course(tmp_path_factory, monkeypatch):
    return lambda: Course(tmp_path_factory.mktemp("course"), monkeypatch)


@pytest.fixture
def course(new_course):
    return new_course()
