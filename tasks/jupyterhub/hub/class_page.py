"""The page "Class", for a course's teachers. The node's gate decides what each may see and do."""

import asyncio
import secrets
from contextlib import suppress
from datetime import UTC
from functools import partial
from typing import Any
from urllib.parse import quote

import seats
from course_requests import COURSE, CoursePage, courses_of, sentence
from jupyterhub import orm
from links import hub_urls
from node import CACHE, EXTRA_WAIT_S, ErrorPage, gate, report
from overview import Page
from rights import lock_of, remains_of
from sqlalchemy.orm import lazyload
from tornado import web
from tornado.ioloop import IOLoop

# With the fields of each.
MATERIAL = {"publish": ["folder"], "create": ["name", "folder"]}
MATERIAL |= {f"handout-{each}": ["name"] for each in ("update", "delete", "undelete")}
PERSON = ["name", "email", "number"]
PEOPLE = {
    "correct": ["student", *PERSON],
    "remove": ["student"],
    "bring-back": ["student"],
    "join": ["team"],
    "leave": ["team", "student"],
    "close": ["team"],
}


class FirstClassHandler(Page):
    @web.authenticated
    def get(self) -> None:
        if not (courses := courses_of(self.current_user)):
            raise ErrorPage("This page is for the teachers of a course.", 403)
        self.redirect(f"{self.hub.base_url}class/{courses[0]}")


class ClassHandler(CoursePage):
    async def ask(self, ask: str, course: str, **request: object) -> Any:
        return await gate(ask=ask, user=self.current_user.name, course=course, **request)

    async def do(self, course: str, action: str, **fields: str) -> Any:
        if action not in PEOPLE:
            return await super().do(course, action, **fields)
        self.check_member(course)
        return await self.seats(course).change(action, **fields)

    def seats(self, course: str) -> seats.Seats:
        return seats.Seats(self.db, course, self.current_user.name)

    def activity(self, user: orm.User | None) -> dict[str, object]:
        if user is None:
            return {"notebooks": []}
        spawners = self.users[user.id].spawners.values() if user.id in self.users else []
        return {
            "seen_at": user.last_activity and user.last_activity.replace(tzinfo=UTC).timestamp(),
            "notebooks": [
                {"pending": each.pending, **(each.chosen or {}).get("options", {})}
                for each in spawners
                if each.active
            ],
        }

    async def people_of(self, course: str) -> tuple[dict[str, Any], list[dict[str, Any]]]:
        try:
            # First, as it may give out a seat that an earlier hub has decided.
            return await self.seats(course).describe(), await self.ask("roster", course)
        except RuntimeError as error:
            raise ErrorPage(str(error), 503) from error

    async def show_class(self, course: str, **values: object) -> None:
        self.check_member(course)
        own = self.current_user.name, course
        work = partial(CACHE.get, ("work", course), lambda: self.do(course, "work"), 15)
        await work(0)
        wanted = {
            "files": CACHE.get(("files", own), lambda: self.do(course, "overview"), 0, 30),
            "assignments": CACHE.get(("list", own), lambda: self.do(course, "assignments"), 0, 30),
            "lessons": report("next_lessons", 30, wait_s=3),
            "usage": report("usage", 300, wait_s=3),
        }
        (people, students), *answers = await asyncio.gather(
            self.people_of(course), *wanted.values()
        )
        found = dict(zip(wanted, answers, strict=True))
        # A large class takes seconds. The page then has the last list, and fetches the new one.
        found["work"] = await work(EXTRA_WAIT_S)
        use = {each["name"]: each for each in found["usage"].get("value", {}).get("users", [])}
        users = {each.name: each for each in self.db.query(orm.User).options(lazyload("*"))}
        rows = [
            e | self.activity(users.get(e["login"])) | {"use": use.get(e["login"])}
            for e in students
        ]
        values["join_urls"] = [f"{url}{self.hub.base_url}join" for url in hub_urls(self)]
        values |= {"people": people, "code": seats.code_of(self.db, course)}
        await self.show("class.html", course=course, rows=rows, **found, **values)

    async def stop_notebooks(self, user: Any) -> None:
        for name, spawner in list(user.spawners.items()):
            await spawner.cancel_start()
            if spawner.pending == "spawn":
                IOLoop.current().add_callback(self.stop_once_started, user, name)
            elif spawner.active and not spawner.pending:
                await self.stop_single_user(user, name)

    async def stop_once_started(self, user: Any, name: str) -> None:
        """A start cannot be cancelled once its job or pod runs."""
        spawner = user.spawners[name]
        while spawner.pending == "spawn":
            await asyncio.sleep(0.5)
        if spawner.active and not spawner.pending:
            await self.stop_single_user(user, name)

    async def end_logins(self, student: str) -> dict[str, Any]:
        """Returns what is left once the notebooks have stopped."""
        sweep = self.authenticator.sweep
        # The next sweep would do it too.
        with suppress(RuntimeError):
            async with lock_of(student):
                await sweep.follow_reset(student)
        if sweep.stops:
            await asyncio.wait(sweep.stops, timeout=10)
        return await remains_of(student)

    async def change_material(self, course: str, action: str) -> None:
        fields = self.fields(*MATERIAL[action])
        outcome = await self.outcome(course, action, **fields)
        if action == "create" and len(outcome.get("done", ())) == 1:
            self.redirect(
                f"{self.request.path}/assignments/{quote(' '.join(fields['name'].split()))}"
            )
        else:
            await self.show_class(course, **outcome)

    async def change_people(self, course: str, action: str) -> None:
        fields = self.fields(*PEOPLE[action])
        if action == "join":
            fields["students"] = " ".join(self.get_body_arguments("students"))
        outcome = await self.outcome(course, action, **fields)
        CACHE.forget(("work", course))
        typed = fields | {"action": action} if "error" in outcome else None
        await self.show_class(course, typed=typed, **outcome)

    async def add_student(self, course: str) -> None:
        self.check_member(course)
        person, token = self.fields(*PERSON), secrets.token_hex(16)
        try:
            login = await self.seats(course).take(person, token)
        except RuntimeError as error:
            self.set_status(400)
            typed = person | {"action": "add"}
            return await self.show_class(course, error=sentence(str(error)), typed=typed)
        CACHE.forget(("work", course))
        await self.show_link(course, login, {"token": token, "days": seats.LINK_DAYS})

    async def show_link(self, course: str, student: str, link: dict[str, Any]) -> None:
        urls = [f"{url}{self.hub.base_url}invite#{link['token']}" for url in hub_urls(self)]
        await self.show_class(course, link=link | {"urls": urls, "student": student})

    def change_code(self, course: str, action: str) -> None:
        self.check_member(course)
        seats.end_code(self.db, course)
        if action == "new-code":
            seats.new_code(self.db, course, self.current_user.name)
        self.redirect(self.request.path)

    @web.authenticated
    async def get(self, course: str) -> None:
        await self.show_class(course)

    @web.authenticated
    async def post(self, course: str) -> None:
        action, student = (self.get_body_argument(key, "")[:64] for key in ("action", "student"))
        if action in MATERIAL:
            return await self.change_material(course, action)
        if action in PEOPLE:
            return await self.change_people(course, action)
        if action == "add":
            return await self.add_student(course)
        if action in ("new-code", "end-code"):
            return self.change_code(course, action)
        if action not in ("link", "stop"):
            raise ErrorPage("There is no such action.")
        user = self.find_user(student)
        try:
            link = await self.ask(
                "teach", course, action=action, student=student, is_admin=bool(user and user.admin)
            )
            if link:
                link["remains"] = await self.end_logins(student)
        except RuntimeError as error:
            self.set_status(403)
            return await self.show_class(course, error=str(error))
        if action == "link":
            return await self.show_link(course, student, link)
        if user:
            await self.stop_notebooks(user)
        self.redirect(self.request.path)


HANDLERS = [("/class/?", FirstClassHandler), (f"/class/{COURSE}", ClassHandler)]
