"""The page "Cluster"."""

import asyncio
import re
import time
from typing import Any
from urllib.parse import quote

from jupyterhub.handlers import BaseHandler
from node import EXTRA_WAIT_S, SETTINGS, report
from places import free_for
from plots import plots_of, ticks_of
from reasons import explain, of_job
from tornado import web


class Page(BaseHandler):
    def lab_link(self, path: str) -> str:
        # JupyterHub decodes the path once, and then uses it as an address.
        once = re.sub("[%#?]", lambda sign: quote(sign[0]), path)
        # JupyterLab takes "tree" with no path for a file's name.
        return f"{self.hub.base_url}user-redirect/lab{'/tree/' * bool(path)}{quote(once)}"

    async def show(self, template: str, **values: object) -> None:
        self.set_header("Cache-Control", "no-store")
        values |= {"explain": explain, "of_job": of_job, "now": time.time()}
        self.finish(await self.render_template(template, **values))


class ClusterHandler(Page):
    @web.authenticated
    async def get(self) -> None:
        name, is_admin = self.current_user.name, self.current_user.admin
        wanted = {
            "free": free_for(name),
            "status": report("status", 10),
            "history": report("history", 60),
            # Counting a large home takes minutes.
            "disk": report("disk", 900, name, 2),
        }
        if SETTINGS["has_slurm"]:
            wanted |= {
                "slurm": report("slurm", 5),
                "queue": report("queue", 5, name),
                "mine": report("mine", 5, name),
            }
        if is_admin:
            wanted |= {"usage": report("usage", 300), "backups": report("backups", 300, wait_s=0)}
        found: dict[str, Any] = dict(
            zip(wanted, await asyncio.gather(*wanted.values()), strict=True)
        )
        if is_admin:
            found["backups"] = await report("backups", 300, wait_s=EXTRA_WAIT_S)
        plots = plots_of(history["series"]) if (history := found["history"].get("value")) else []
        ticks = ticks_of(history["step"] * len(history["series"]["nodes"])) if history else []
        await self.show("cluster.html", **found, plots=plots, ticks=ticks, is_admin=is_admin)


HANDLERS = [("/cluster", ClusterHandler)]
