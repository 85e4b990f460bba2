"""The page "Restore": a user's files as they were, and buttons that bring them back."""

import re
from datetime import datetime
from pathlib import PurePosixPath
from typing import Any
from urllib.parse import urlencode

from course_requests import sentence
from node import ErrorPage, gate
from overview import Page
from tornado import web

MAX_PATH = 4096
# The node words its errors for a terminal.
OPTION_HINT = re.compile(r"; (choose|give) another .*--.*")


def in_words(error: object) -> str:
    return sentence(OPTION_HINT.sub("", str(error)))


def copy_name(path: PurePosixPath, stamp: str, is_folder: bool) -> str:
    """A file keeps its ending, by which JupyterLab opens it."""
    stem, ending = (path.name, "") if is_folder else (path.stem, path.suffix)
    return f"{stem}-{stamp}{ending}"


def place_of(path: PurePosixPath, tops: list[str]) -> tuple[PurePosixPath, PurePosixPath]:
    """The top folder of a path, and the path as JupyterLab shows it."""
    home, *groups = map(PurePosixPath, tops)
    top = next((each for each in groups if path.is_relative_to(each)), home)
    inside = path.relative_to(top) if path.is_relative_to(top) else PurePosixPath()
    return top, inside if top == home else f"{top.name}-shared" / inside


class RestoreHandler(Page):
    def field(self, name: str) -> str:
        """tornado's own reading would replace a name's tabs and control characters."""
        text = self.request.arguments.get(name, [b""])[-1].decode(errors="replace")
        if len(text) > MAX_PATH or "\0" in text:
            raise ErrorPage("That is not a valid path.")
        return str(text)

    async def ask(self, **request: object) -> Any:
        try:
            return await gate(ask="restore", user=self.current_user.name, restore=request)
        except RuntimeError as error:
            raise ErrorPage(in_words(error)) from error

    def link(self, path: object, at: str, **more: str) -> str:
        return f"{self.hub.base_url}restore?{urlencode({'path': str(path), 'at': at, **more})}"

    def link_to_restored(self, path: str, tops: list[str]) -> str:
        shown = str(place_of(PurePosixPath(path), tops)[1]).removeprefix("." * (path == tops[0]))
        return self.lab_link(shown)

    @web.authenticated
    async def get(self) -> None:
        page = await self.ask(action="page", path=self.field("path"), at=self.field("at"))
        if "tops" in page:
            path = PurePosixPath(page["path"])
            top = place_of(path, page["tops"])[0]
            way = [each for each in (*reversed(path.parents), path) if each.is_relative_to(top)]
            page |= {"top": str(top), "way": way}
        chosen = self.field("choose")
        await self.show(
            "restore.html",
            page=page,
            chosen=next((e for e in page.get("entries", []) if e["name"] == chosen), None),
            link=self.link,
            lab_link=self.link_to_restored,
            in_words=in_words,
            copy_name=lambda entry: copy_name(
                PurePosixPath(entry["name"]),
                datetime.fromisoformat(page["version"]["time"]).strftime("%Y-%m-%d-%H%M"),
                entry["type"] == "dir",
            ),
        )

    @web.authenticated
    async def post(self) -> None:
        """The user's own rights decide where `to` may be."""
        path, at = self.field("path"), self.field("at")
        request = {"to": self.field("to") or path, "overwrite": bool(self.field("overwrite"))}
        await self.ask(action="start", path=path, at=at, **request)
        self.redirect(self.link(PurePosixPath(path).parent, at))
