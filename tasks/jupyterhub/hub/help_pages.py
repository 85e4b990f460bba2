"""Serves docs/use, which agent/help.ts renders into the package. It needs no login."""

from pathlib import Path

from jupyterhub.handlers import BaseHandler
from tornado import web


class HelpHandler(BaseHandler):
    ROUTE = r"/help/(|[\w-]{1,64}\.html|images/[\w-]{1,64}\.png)"

    async def get(self, name: str) -> None:
        file = Path(__file__).with_name("help") / (name or "README.html")
        if not file.is_file():
            raise web.HTTPError(404)
        if file.suffix == ".png":
            self.set_header("Content-Type", "image/png")
            self.finish(file.read_bytes())
        else:
            self.finish(await self.render_template("help.html", text=file.read_text("utf-8")))
