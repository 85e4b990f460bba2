"""A teacher's pages for one assignment: its deadline, its results, marking by hand, and the history."""

from urllib.parse import quote

from course_requests import COURSE, NAME, CoursePage, sentence
from node import ErrorPage
from tornado import web

# With the fields of each.
ACTIONS = {
    "deadline": ["day", "time"],
    "extension": ["student", "day", "time"],
    "rename": ["new"],
    "withdraw": [],
    "delete": [],
    "run": ["run", "again", "work"],
}
RUNS = ("release", "grade", "grade-latest", "feedback", "cancel")


class AssignmentHandler(CoursePage):
    async def show_assignment(self, course: str, name: str, **values: object) -> None:
        assignment = await self.need(course, "assignment", name=name)
        await self.show("assignment.html", course=course, assignment=assignment, **values)

    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        await self.show_assignment(course, name)

    @web.authenticated
    async def post(self, course: str, name: str) -> None:
        self.check_member(course)
        action = self.get_body_argument("action")
        if action not in ACTIONS or (action == "run" and self.get_argument("run") not in RUNS):
            raise ErrorPage("There is no such action.")
        outcome = await self.outcome(course, action, name=name, **self.fields(*ACTIONS[action]))
        if "done" in outcome and action == "rename":
            new = " ".join(self.get_body_argument("new").split())
            self.redirect(f"{self.hub.base_url}class/{course}/assignments/{quote(new)}")
        elif "done" in outcome and action == "delete":
            self.redirect(f"{self.hub.base_url}class/{course}/history")
        else:
            await self.show_assignment(course, name, **outcome)


class HistoryHandler(CoursePage):
    async def show_history(self, course: str, **values: object) -> None:
        asked = self.fields("name", "before")
        page = await self.need(course, "history", **asked)
        await self.show("history.html", course=course, assignment=asked["name"], **page, **values)

    @web.authenticated
    async def get(self, course: str) -> None:
        await self.show_history(course)

    @web.authenticated
    async def post(self, course: str) -> None:
        outcome = await self.outcome(course, "undo", **self.fields("change", "name", "before"))
        await self.show_history(course, **outcome)


class ProgressHandler(CoursePage):
    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        self.finish(await self.need(course, "progress", name=name) or {})


class PreviewHandler(CoursePage):
    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        self.show_inert(await self.need(course, "preview", name=name))


class GradedHandler(CoursePage):
    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        asked = self.fields("notebook", "student")
        self.show_inert(await self.need(course, "graded", name=name, **asked))


class MarkingHandler(CoursePage):
    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        asked = self.fields("notebook", "cell", "start")
        page = await self.need(course, "answers", name=name, **asked)
        await self.show("marking.html", course=course, assignment=name, **page)

    @web.authenticated
    async def post(self, course: str, name: str) -> None:
        mark = self.fields("notebook", "cell", "student", "points", "comment", "seen")
        try:
            self.finish(await self.do(course, "mark", name=name, **mark))
        except RuntimeError as error:
            self.set_status(400)
            self.finish({"error": sentence(str(error))})


class MarksHandler(CoursePage):
    @web.authenticated
    async def get(self, course: str, form: str) -> None:
        text = await self.need(course, "marks", form=form)
        self.set_header("Content-Type", "text/csv; charset=utf-8")
        self.set_header("Content-Disposition", f'attachment; filename="{course}-{form}.csv"')
        self.set_header("Cache-Control", "no-store")
        # Excel needs the BOM to read UTF-8. Moodle and Canvas skip it.
        self.finish(f"\ufeff{text}")


ASSIGNMENT = f"/class/{COURSE}/assignments/{NAME}"
HANDLERS = [
    (ASSIGNMENT, AssignmentHandler),
    (f"{ASSIGNMENT}/progress", ProgressHandler),
    (f"{ASSIGNMENT}/preview", PreviewHandler),
    (f"{ASSIGNMENT}/graded", GradedHandler),
    (f"/class/{COURSE}/history", HistoryHandler),
    (f"{ASSIGNMENT}/mark", MarkingHandler),
    (rf"/class/{COURSE}/marks/(moodle|canvas|details)\.csv", MarksHandler),
]
