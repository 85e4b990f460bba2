"""The page with the lines of ~/.ssh/config that lead an editor on a laptop into a job."""

from urllib.parse import urlsplit

from jupyterhub.handlers import BaseHandler
from links import hub_urls
from node import SETTINGS
from tornado import web


class EditorHandler(BaseHandler):
    @web.authenticated
    async def get(self) -> None:
        if not SETTINGS["has_slurm"]:
            raise web.HTTPError(404)
        host = urlsplit(hub_urls(self)[0]).hostname
        port = SETTINGS.get("links", {}).get("ssh_port", 22)
        self.finish(await self.render_template("editor.html", host=host, port=port))
