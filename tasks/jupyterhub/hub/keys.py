"""The page on which users see and delete their SSH keys, and take back those that were set aside."""

from jupyterhub.handlers import BaseHandler
from node import ErrorPage, gate
from tornado import web


class KeysHandler(BaseHandler):
    async def ask(self, **request: str) -> object:
        try:
            return await gate(ask="keys", user=self.current_user.name, **request)
        except RuntimeError as error:
            raise ErrorPage(str(error)) from error

    @web.authenticated
    async def get(self) -> None:
        self.set_header("Cache-Control", "no-store")
        self.finish(await self.render_template("keys.html", keys=await self.ask(keys="list")))

    @web.authenticated
    async def post(self) -> None:
        fields = {name: self.get_body_argument(name)[:64] for name in ("source", "id")}
        is_restored = "restore" in self.request.body_arguments
        await self.ask(keys="restore" if is_restored else "delete", **fields)
        self.redirect(f"{self.hub.base_url}keys")
