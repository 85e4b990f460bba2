"""The pages of a user's own jobs: all of them, one of them, and the form "Run as a job"."""

from typing import Any

from course_requests import sentence
from node import CACHE, SETTINGS, ErrorPage, gate
from overview import Page
from terminal import pieces_of
from tornado import web

JOB = r"(\d{1,10}(?:[_+]\d{1,10})?)"
PAGE = r"(?:/page/([1-9]\d{0,5}))?"
MAX_FORM = 2**15
# SLURM's refusals, and what to change.
ADVICE = {
    "node configuration is not available": "No node is that large. Ask for less.",
    "Invalid generic resource": "No node has such GPUs.",
    "MaxWallDuration": "Ask for fewer hours.",
}


class JobPage(Page):
    async def ask(self, action: str, **request: object) -> Any:
        """RuntimeError: the node has refused."""
        if not SETTINGS["has_slurm"]:
            raise ErrorPage("This cluster runs no jobs, because the role slurm is off.", 404)
        return await gate(ask="job", user=self.current_user.name, job=request | {"action": action})

    def forget_jobs(self) -> None:
        for name in ("queue", "mine"):
            CACHE.forget((name, self.current_user.name))


class JobsHandler(JobPage):
    @web.authenticated
    async def get(self, page: str | None) -> None:
        try:
            jobs = await self.ask("list", page=page or 1)
        except RuntimeError as error:
            raise ErrorPage(f"Your jobs are not available: {error}", 503) from error
        await self.show("jobs.html", jobs=jobs)


class JobHandler(JobPage):
    async def about(self, action: str, job: str, page: str | None) -> Any:
        try:
            return await self.ask(action, id=job, page=page or 1)
        except RuntimeError as error:
            raise ErrorPage(f"Job {job}: {error}", 404) from error

    @web.authenticated
    async def get(self, job: str, page: str | None) -> None:
        found = await self.about("details", job, page)
        await self.show("job.html", found=found, pieces_of=pieces_of, lab_link=self.lab_link)

    @web.authenticated
    async def post(self, job: str, page: str | None) -> None:
        await self.about("cancel", job, page)
        self.forget_jobs()
        self.redirect(f"{self.hub.base_url}cluster#mine")


def in_words(error: object) -> str:
    advice = [text for key, text in ADVICE.items() if key in str(error)]
    return " ".join([sentence(". ".join(str(error).strip().splitlines())), *advice])


class RunHandler(JobPage):
    def fields(self) -> dict[str, str]:
        """tornado's own reading would replace a name's tabs and control characters."""
        if len(self.request.body) + len(self.request.query) > MAX_FORM:
            raise ErrorPage("The form has too much text.")
        given = self.request.arguments.items()
        # The parser of a request reads a field's name as Latin-1.
        return {
            name.encode("latin-1").decode(errors="replace"): values[-1].decode(errors="replace")
            for name, values in given
            if name not in ("_xsrf", "preview")
        }

    async def show_form(self, error: str = "") -> None:
        fields, form = self.fields(), None
        try:
            if fields.get("file") or fields.get("again"):
                form = await self.ask("form", fields=fields)
        except RuntimeError as refusal:
            error = in_words(refusal)
        self.set_status(400 if error else 200)
        fields = form["fields"] if form else fields
        await self.show("run.html", form=form, fields=fields, error=error, sizes=SETTINGS["sizes"])

    @web.authenticated
    async def get(self) -> None:
        await self.show_form()

    @web.authenticated
    async def post(self) -> None:
        is_preview = "preview" in self.request.arguments
        try:
            answer = await self.ask("preview" if is_preview else "submit", fields=self.fields())
        except RuntimeError as error:
            if not is_preview:
                return await self.show_form(in_words(error))
            answer = {"problem": in_words(error)}
        if is_preview:
            self.finish(answer)
        else:
            self.forget_jobs()
            self.redirect(f"{self.hub.base_url}cluster/jobs/{answer}".rstrip("/"))


HANDLERS = [
    (f"/cluster/jobs{PAGE}", JobsHandler),
    (f"/cluster/jobs/{JOB}{PAGE}", JobHandler),
    ("/cluster/run", RunHandler),
]
