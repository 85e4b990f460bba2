"""A teacher's view of the notebooks that a student has saved in the course's folder."""

from course_requests import COURSE, NAME, CoursePage
from tornado import web


class SavedWorkHandler(CoursePage):
    @web.authenticated
    async def get(self, course: str, student: str) -> None:
        asked = self.fields("path")
        found = await self.need(course, "look", student=student, **asked)
        if asked["path"]:
            self.show_inert(found)
        else:
            await self.show("saved_work.html", course=course, student=student, notebooks=found)


HANDLERS = [(f"/class/{COURSE}/students/{NAME}/notebooks", SavedWorkHandler)]
