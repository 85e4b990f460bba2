"""The page "Cluster", and the page of one job. They change nothing but the user's own jobs."""

import asyncio
import re
import time
from typing import Any
from urllib.parse import quote

from jupyterhub.handlers import BaseHandler
from node import CACHE, SETTINGS, ErrorPage, gate, report
from places import nodes_for
from plots import plots_of, ticks_of
from reasons import of_job
from tornado import web

JOB = r"\d{1,10}(?:[_+]\d{1,10})?"


class Page(BaseHandler):
    def lab_link(self, path: str) -> str:
        # JupyterHub decodes the path once, and then uses it as an address.
        once = re.sub("[%#?]", lambda sign: quote(sign[0]), path)
        return f"{self.hub.base_url}user-redirect/lab/tree/{quote(once)}"

    async def show(self, template: str, **values: object) -> None:
        self.set_header("Cache-Control", "no-store")
        self.finish(await self.render_template(template, of_job=of_job, now=time.time(), **values))


class ClusterHandler(Page):
    @web.authenticated
    async def get(self) -> None:
        name, is_admin = self.current_user.name, self.current_user.admin
        wanted = {
            "free": nodes_for(name),
            "status": report("status", 10),
            "history": report("history", 60),
            # Counting a large home takes minutes.
            "disk": report("disk", 900, name, 2),
        }
        if SETTINGS["has_slurm"]:
            wanted |= {
                "slurm": report("slurm", 5),
                "queue": report("queue", 5, name),
                "ended": report("ended", 10, name),
            }
        if is_admin:
            wanted |= {"usage": report("usage", 300), "backups": report("backups", 300)}
        found: dict[str, Any] = dict(
            zip(wanted, await asyncio.gather(*wanted.values()), strict=True)
        )
        plots = plots_of(history["series"]) if (history := found["history"].get("value")) else []
        ticks = ticks_of(history["step"] * len(history["series"]["nodes"])) if history else []
        await self.show("cluster.html", **found, plots=plots, ticks=ticks, is_admin=is_admin)


class JobHandler(Page):
    async def ask(self, ask: str, job: str) -> Any:
        try:
            return await gate(ask=ask, user=self.current_user.name, job=job)
        except RuntimeError as error:
            raise ErrorPage(f"Job {job}: {error}", 404) from error

    @web.authenticated
    async def get(self, job: str) -> None:
        await self.show("job.html", job=await self.ask("job", job))

    @web.authenticated
    async def post(self, job: str) -> None:
        await self.ask("cancel-own", job)
        for name in ("queue", "ended"):
            CACHE.forget((name, self.current_user.name))
        self.redirect(f"{self.hub.base_url}cluster#mine")


HANDLERS = [("/cluster", ClusterHandler), (f"/cluster/jobs/({JOB})", JobHandler)]
