"""The page "Courses": a student's handouts, deadlines, receipts and feedback."""

import asyncio

from course_requests import COURSE, NAME, CoursePage, courses_taken
from node import ErrorPage
from tornado import web

# With the field of each.
ACTIONS = {"fetch": "name", "submit": "name", "hand-in": "path"}


class StudentPage(CoursePage):
    side = "student"


class CoursesHandler(StudentPage):
    async def overview(self, course: str) -> dict[str, object]:
        try:
            return {"value": await self.do(course, "overview")}
        except RuntimeError as error:
            return {"error": str(error)}

    async def show_courses(self, **values: object) -> None:
        if not (names := courses_taken(self.current_user)):
            raise ErrorPage("This page is for the students of a course.", 403)
        pages = dict(zip(names, await asyncio.gather(*map(self.overview, names)), strict=True))
        await self.show("courses.html", pages=pages, **values)

    @web.authenticated
    async def get(self) -> None:
        await self.show_courses()

    @web.authenticated
    async def post(self) -> None:
        course, action = (self.get_body_argument(key) for key in ("course", "action"))
        if action not in ACTIONS:
            raise ErrorPage("There is no such action.")
        outcome = await self.outcome(course, action, **self.fields(ACTIONS[action]))
        if action == "fetch" and "done" in outcome:
            self.redirect(self.lab_link(outcome["done"]))
        else:
            await self.show_courses(**outcome)


class FeedbackHandler(StudentPage):
    @web.authenticated
    async def get(self, course: str, name: str, notebook: str) -> None:
        self.show_inert(await self.need(course, "feedback", name=name, notebook=notebook))


HANDLERS = [
    ("/courses", CoursesHandler),
    (f"/courses/{COURSE}/feedback/{NAME}/{NAME}", FeedbackHandler),
]
