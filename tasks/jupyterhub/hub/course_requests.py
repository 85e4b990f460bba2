"""What the pages of teachers and students share. The node's gate decides what each may do."""

from typing import Any
from urllib.parse import quote

from links import hub_urls
from node import ErrorPage, gate, node_file
from overview import Page

COURSE = r"([\w.-]{1,32})"
NAME = r"([^/]{1,400})"
MAX_FIELD = 25_000
# Words that begin a refusal. Another may be a login or a file's name, which keeps its case.
OPENINGS = """a an choose give it its marks more name newer no not nothing release see that the there
this work you your""".split()
# For a page that has a student's or a teacher's HTML: no script, no form, and no request.
INERT = "sandbox; default-src 'none'; img-src data:; style-src 'unsafe-inline'"


def courses_of(user: Any) -> list[str]:
    """Those that the user teaches."""
    return list(node_file("teachers-v1.json").get(user.name, [])) if user else []


def courses_taken(user: Any) -> list[str]:
    return list(node_file("students-v1.json").get(user.name, [])) if user else []


def sentence(text: str) -> str:
    """The nodes' programs word their errors for a terminal."""
    start = text[:1].upper() if text.partition(" ")[0] in OPENINGS else text[:1]
    return f"{start}{text[1:].rstrip('.')}."


class CoursePage(Page):
    # The gate's request: `teacher` or `student`.
    side = "teacher"

    def check_member(self, course: str) -> None:
        own = courses_of if self.side == "teacher" else courses_taken
        if course not in own(self.current_user):
            raise ErrorPage(f"You are not a {self.side} of that course.", 403)

    def fields(self, *names: str) -> dict[str, str]:
        found = {name: self.get_argument(name, "", strip=False) for name in names}
        if any(len(each) > MAX_FIELD for each in found.values()):
            raise ErrorPage(f"A field has at most {MAX_FIELD:,} characters.")
        return found

    async def do(self, course: str, action: str, **fields: str) -> Any:
        """RuntimeError: the node has refused."""
        self.check_member(course)
        request = {self.side: fields | {"course": course, "action": action}}
        return await gate(ask=self.side, user=self.current_user.name, **request)

    async def need(self, course: str, action: str, **fields: str) -> Any:
        """A refusal replaces the page."""
        try:
            return await self.do(course, action, **fields)
        except RuntimeError as error:
            raise ErrorPage(sentence(str(error))) from error

    async def outcome(self, course: str, action: str, **fields: str) -> dict[str, Any]:
        """For the top of a page: `done` with the answer, `error`, or `asked` with a question."""
        try:
            answer = await self.do(course, action, **fields, **self.fields("confirmed"))
        except RuntimeError as error:
            self.set_status(400)
            return {"error": sentence(str(error))}
        if not (isinstance(answer, dict) and "question" in answer):
            return {"done": answer}
        again = fields | {"course": course, "confirmed": answer["confirmed"]}
        return {"asked": {"lines": answer["question"], "action": action, "fields": again}}

    def show_inert(self, html: str) -> None:
        self.set_header("Content-Security-Policy", INERT)
        self.set_header("Cache-Control", "no-store")
        self.finish(html)

    def handout_link(self, course: str, name: str) -> str:
        return f"{self.hub.base_url}courses/{course}/handouts/{quote(name)}"

    async def show(self, template: str, **values: object) -> None:
        values["hub_url"] = hub_urls(self)[0]
        values["sentence"] = sentence
        await super().show(
            template, lab_link=self.lab_link, handout_link=self.handout_link, **values
        )
