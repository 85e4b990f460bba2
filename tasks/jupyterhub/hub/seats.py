"""Decides who gets a seat, and keeps the codes with which a workshop claims them: decision 0052.

Only one hub can save its database, so it assigns the seats. It notifies its node after the save.
"""

import hashlib
import json
import re
import secrets
import time
from dataclasses import dataclass
from typing import Any

from node import gate
from rights import lock_of
from saved_replies import is_saved
from sqlalchemy import text

GIVEN, CODES = "cluster_os_seats_v1", "cluster_os_seat_codes_v1"
TABLES = {
    GIVEN: "uid integer primary key, course, login, person, digest unique, at",
    CODES: "course primary key, teacher, code unique, until",
}
# As the role users limits a teacher's link.
LINK_DAYS = 3
# By then the nodes and the backup have the seat's records.
KEEP_S = 30 * 86400
CODE_S = 30 * 60
# 31**8 codes, with no two characters that look alike.
ALPHABET, CODE_LENGTH = "23456789ABCDEFGHJKMNPQRSTUVWXYZ", 8
UNSAVED = "The hub cannot save now. Send the form again in a minute"


def query(db: Any, statement: str, **values: object) -> list[Any]:
    for name, columns in TABLES.items():
        db.execute(text(f"create table if not exists {name} ({columns})"))
    result = db.execute(text(statement), values)
    rows = list(result) if result.returns_rows else []
    db.commit()
    return rows


def new_code(db: Any, course: str, teacher: str) -> None:
    code = "".join(secrets.choice(ALPHABET) for _ in range(CODE_LENGTH))
    values = {"course": course, "teacher": teacher, "code": code, "until": time.time() + CODE_S}
    query(db, f"insert into {CODES} values (:course, :teacher, :code, :until)", **values)


def end_code(db: Any, course: str) -> None:
    query(db, f"delete from {CODES} where course = :course", course=course)


def valid_codes(db: Any) -> list[Any]:
    return query(db, f"select * from {CODES} where until > :now", now=time.time())


def code_of(db: Any, course: str) -> Any:
    return next((each for each in valid_codes(db) if each.course == course), None)


def plain_code(typed: str) -> str:
    return re.sub(r"[\s-]", "", typed.upper())


def find_code(db: Any, typed: str) -> Any:
    wanted = plain_code(typed).encode()
    return next(
        (e for e in valid_codes(db) if secrets.compare_digest(e.code.encode(), wanted)), None
    )


def digest_of(token: str) -> str:
    """As the role users stores a link."""
    return hashlib.sha256(token.encode()).hexdigest()[:32]


@dataclass
class Seats:
    """RuntimeError: the request is refused, with a message for whoever has made it."""

    db: Any
    course: str
    # In whose name the gate is asked.
    teacher: str

    async def ask(self, action: str, **fields: str) -> Any:
        request = {"class": fields | {"action": action, "course": self.course}}
        return await gate(ask="class", user=self.teacher, **request)

    def given(self) -> list[Any]:
        return query(self.db, f"select * from {GIVEN} where course = :course", course=self.course)

    async def give(self, rows: list[Any]) -> None:
        if not await is_saved():
            raise RuntimeError(UNSAVED)
        for row in rows:
            seat = {"seat": str(row.uid), "student": row.login, "at": str(row.at)}
            await self.ask("give", **seat, **json.loads(row.person), digest=row.digest)

    async def describe(self) -> dict[str, Any]:
        """First gives out what is decided, but has not reached this node: a hub has died in between."""
        people = await self.ask("describe")
        if rows := [each for each in self.given() if each.uid in people["free"]]:
            await self.give(rows)
            people = await self.ask("describe")
        return dict(people)

    async def change(self, action: str, **fields: str) -> Any:
        async with lock_of(f"class {self.course}"):
            await self.describe()
            return await self.ask(action, **fields)

    async def take(self, person: dict[str, str], token: str) -> str:
        """Returns the login name, whose link has this token. The same token gets the same seat."""
        digest = digest_of(token)
        async with lock_of(f"class {self.course}"):
            await self.describe()
            if earlier := [each.login for each in self.given() if each.digest == digest]:
                return str(earlier[0])
            offer = await self.ask("offer", **person)
            # The operator may have granted it this moment.
            if offer["uid"] in [each.uid for each in self.given()]:
                raise RuntimeError(UNSAVED)
            values = offer | {"person": json.dumps(offer["person"]), "at": int(time.time())}
            query(self.db, f"delete from {GIVEN} where at < :at", at=values["at"] - KEEP_S)
            insert = f"insert into {GIVEN} values (:uid, :course, :login, :person, :digest, :at)"
            query(self.db, insert, **values, course=self.course, digest=digest)
            await self.give([each for each in self.given() if each.digest == digest])
            return str(offer["login"])
