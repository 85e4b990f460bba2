"""The courses as the configuration and the teachers' records make them together: decision 0052."""

import json
from collections import defaultdict
from functools import cached_property
from typing import NamedTuple

from cluster_os.class_changes import TEAM_GIDS
from cluster_os.hand_in import TEACHERS
from cluster_os.system import Failure
from cluster_os.view import Values, known_fields

from .accounts import Account, digest
from .store import CLASS_RECORD, Store
from .survey import User

# The last day of a seat whose student is removed.
LOCKED = "2000-01-01"


def account_of(user: User) -> Account:
    return Account(**known_fields(Account, user))


def text_of(value: Values) -> str:
    return CLASS_RECORD + json.dumps(value, sort_keys=True)


def team_group(course: str, team: str) -> Values:
    """The gid follows from the name, so no two nodes have to agree on it."""
    name = f"{course}.{team}"
    return {"name": name, "gid": TEAM_GIDS[int(digest(name), 16) % len(TEAM_GIDS)]}


class Folder(NamedTuple):
    """One that users share: decision 0055."""

    owner: int
    # With the owner.
    invited: list[User]
    members: list[User]


class Classes:
    """The state at one moment. Make a new one after a change. `users`: as the operator signed them."""

    def __init__(self, users: list[User], store: Store) -> None:
        self.users, self.store = users, store
        self.gids = {each["name"]: each["gid"] for user in users for each in user["groups"]}
        self.courses = sorted(name for name in self.gids if name + TEACHERS in self.gids)
        # By course and kind, and then by uid or by the team's name.
        self.records: dict[tuple[str, str], dict[str, Values]] = defaultdict(dict)
        for key, record in store.records.items():
            if record.hash.startswith(CLASS_RECORD):
                course, kind, name = key.split(" ")
                self.records[course, kind][name] = json.loads(record.hash[len(CLASS_RECORD) :])

    def keys(self) -> list[str]:
        """Those in use. A seat stays used while its account exists, also without its course."""
        uids = {str(user["uid"]) for user in self.users}
        return [
            f"{course} {kind} {name}"
            for (course, kind), records in self.records.items()
            for name in records
            if (course in self.courses if kind == "team" else name in uids)
            or (kind == "folder" and uids.intersection(map(str, records[name]["invited"])))
        ]

    @cached_property
    def names(self) -> set[str]:
        """Of the configuration's groups, and of each user's own."""
        return {*self.gids, *(user["name"] for user in self.users)}

    def holder_of(self, user: User) -> Values | None:
        """What was typed for a used seat: `name`, `email` and `number`."""
        return self.records[user["seat"], "seat"].get(str(user["uid"])) if "seat" in user else None

    def is_removed(self, course: str, user: User) -> bool:
        return bool(self.records[course, "removal"].get(str(user["uid"]), {}).get("is_removed"))

    def free_seats(self, course: str) -> list[User]:
        """Not one that the operator has given to somebody."""
        return [
            user
            for user in self.users
            if user.get("seat") == course and self.holder_of(user) is None
            if not any(
                user.get(e) for e in ("password", "invitation", "ssh_keys", "groups", "email")
            )
            if (account := account_of(user)).is_active and account.key not in self.store.records
        ]

    def in_group(self, name: str) -> list[User]:
        return [user for user in self.users if any(e["name"] == name for e in user["groups"])]

    def teachers(self, course: str) -> list[User]:
        members = {user["uid"] for user in self.in_group(course)}
        return [user for user in self.in_group(course + TEACHERS) if user["uid"] in members]

    def students(self, course: str) -> list[User]:
        """With the removed ones."""
        seated = [
            user for user in self.users if user.get("seat") == course and self.holder_of(user)
        ]
        teachers = {user["uid"] for user in self.in_group(course + TEACHERS)}
        every = {user["uid"]: user for user in [*self.in_group(course), *seated]}
        return [user for uid, user in every.items() if uid not in teachers]

    def student(self, course: str, login: str) -> User:
        for user in self.students(course):
            if user["name"] == login:
                return user
        raise Failure(f"{login[:64]} is not a student of {course}")

    def person_of(self, user: User) -> dict[str, str]:
        """The operator's own values win over typed ones."""
        typed = self.holder_of(user) or {}
        fields = {"name": "comment", "email": "email", "number": "student_number"}
        return {key: user.get(field) or typed.get(key, "") for key, field in fields.items()}

    def teams(self, course: str) -> dict[str, list[User]]:
        """The open ones, with their students. The configuration may take a team's name away."""
        present = [each for each in self.students(course) if not self.is_removed(course, each)]
        return {
            name: [each for each in present if each["uid"] in team["members"]]
            for name, team in sorted(self.records[course, "team"].items())
            if team["is_open"] and team_group(course, name)["name"] not in self.names
        }

    def folders(self) -> dict[str, Folder]:
        """By group. The configuration may take a folder's name away."""
        found = {}
        for (group, kind), records in sorted(self.records.items()):
            if kind == "folder" and records and group not in self.names:
                owner, record = min(records.items())
                invited = [e for e in self.users if e["uid"] in (int(owner), *record["invited"])]
                own = self.records[group, "member"]
                members = [e for e in invited if own.get(str(e["uid"]), {}).get("is_member")]
                found[group] = Folder(int(owner), invited, members)
        return found

    def changes(self) -> dict[str, Values]:
        """For `with_class_changes`."""
        found: dict[str, Values] = defaultdict(lambda: {"joins": [], "leaves": [], "fields": {}})
        # Also without their course, so that a locked seat stays locked.
        for seat in filter(self.holder_of, self.users):
            found[str(seat["uid"])]["fields"] = self._fields_of(seat)
        for course in self.courses:
            for user in self.students(course):
                if self.is_removed(course, user):
                    found[str(user["uid"])]["leaves"].append(course)
                elif self.holder_of(user):
                    found[str(user["uid"])]["joins"].append(
                        {"name": course, "gid": self.gids[course]}
                    )
            teachers = self.teachers(course)
            for name, students in self.teams(course).items():
                for user in [*teachers, *students]:
                    found[str(user["uid"])]["joins"].append(team_group(course, name))
        for group, folder in self.folders().items():
            for user in folder.members:
                found[str(user["uid"])]["joins"].append(team_group(*group.rsplit(".", 1)))
        return dict(found)

    def _fields_of(self, seat: User) -> dict[str, str]:
        """Not `email`, which decides a login through the site's provider."""
        person = self.person_of(seat)
        fields = {"comment": person["name"], "typed_email": person["email"]}
        fields["student_number"] = person["number"]
        # An account that the operator has put into other groups is no longer the teacher's alone.
        has_others = any(each["name"] != seat["seat"] for each in seat["groups"])
        is_locked = self.is_removed(seat["seat"], seat) and not has_others
        return fields | ({"expires": LOCKED} if is_locked else {})
