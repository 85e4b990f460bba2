"""A handout's link, for students, and its page with the history, for teachers: decision 0051."""

import re
from typing import Any
from urllib.parse import quote, urlencode

from course_requests import COURSE, NAME, CoursePage, courses_of, courses_taken
from node import ErrorPage
from tornado import web

# With the fields of each.
ACTIONS = {
    "handout-update": [],
    "handout-back": ["version"],
    "handout-rename": ["to"],
    "handout-withdraw": [],
    "handout-publish": [],
}
REPOSITORY = re.compile(f"/shared/groups/{COURSE}/handouts/{NAME}/?")


def is_member(user: Any, course: str) -> bool:
    return course in courses_taken(user) + courses_of(user)


def from_git_pull(path: str, request: Any, user: Any, base_url: str) -> str | None:
    """JupyterHub's `user_redirect_hook`. nbgitpuller keeps other repositories, and `targetPath`."""
    query = {k.lower(): v[-1].decode(errors="replace") for k, v in request.query_arguments.items()}
    found = REPOSITORY.fullmatch(query.get("repo", ""))
    if path != "git-pull" or "targetpath" in query or not found or not is_member(user, found[1]):
        return None
    course, name = found.groups()
    inside = re.search(f"(?:tree|notebooks)/{re.escape(name)}/([^?]*)", query.get("urlpath", ""))
    rest = {"branch": query.get("branch"), "path": inside[1] if inside else query.get("subpath")}
    own = urlencode({key: value for key, value in rest.items() if value})
    return f"{base_url}hub/courses/{course}/handouts/{quote(name)}?{own}"


class OpenHandler(CoursePage):
    side = "student"

    def check_member(self, course: str) -> None:
        """A teacher can try the link too."""
        if not is_member(self.current_user, course):
            raise ErrorPage("You are not a member of that course.", 403)

    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        copy = await self.need(course, "open", name=name, **self.fields("branch"))
        inside = [each for each in self.get_argument("path", "").split("/") if each.strip(".")]
        url = self.lab_link("/".join([copy["folder"], *inside]))
        if copy["notes"]:
            await self.show("handout_opened.html", handout=name, url=url, **copy)
        else:
            self.redirect(url)


class HandoutHandler(CoursePage):
    async def show_handout(self, course: str, name: str, **values: object) -> None:
        handout = await self.need(course, "handout", name=name)
        await self.show("handout.html", course=course, handout=handout, **values)

    @web.authenticated
    async def get(self, course: str, name: str) -> None:
        await self.show_handout(course, name)

    @web.authenticated
    async def post(self, course: str, name: str) -> None:
        if (action := self.get_body_argument("action")) not in ACTIONS:
            raise ErrorPage("There is no such action.")
        outcome = await self.outcome(course, action, name=name, **self.fields(*ACTIONS[action]))
        await self.show_handout(course, name, **outcome)


HANDLERS = [
    (f"/courses/{COURSE}/handouts/{NAME}", OpenHandler),
    (f"/class/{COURSE}/handouts/{NAME}", HandoutHandler),
]
