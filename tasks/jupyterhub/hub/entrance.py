"""Decides, for proxy/guard.mts, which requests reach a notebook: decision 0048."""

import hmac
import json
from typing import Any
from urllib.parse import unquote

from browsers import HAS_SUBDOMAINS, is_overlapping, login_of
from jupyterhub import orm, scopes
from jupyterhub.handlers import BaseHandler
from tornado import web

API_CLIENT = "jupyterhub"


class EntranceHandler(BaseHandler):
    def check_xsrf_cookie(self) -> None:
        expected = f"token {self.proxy.auth_token}".encode()
        if not hmac.compare_digest(
            self.request.headers.get("Authorization", "").encode(), expected
        ):
            raise web.HTTPError(403)

    def _log(self) -> None:
        if self.get_status() != 200:
            super()._log()

    def may_open(self, holder: Any, owner: str, server: str) -> bool:
        wanted = f"access:servers!server={owner}/{server}"
        return bool(scopes.has_scope(wanted, scopes.get_scopes_for(holder), db=self.db))

    def verdict(self, owner: str, server: str, cookie: str, token: str) -> str:
        if is_overlapping(owner, cookie := cookie.strip('"')):
            return "pass"
        user, _ = login_of(self, cookie)
        # Without subdomains, the notebook's pages would act with all rights of their visitor.
        if user and (user.name == owner or (HAS_SUBDOMAINS and self.may_open(user, owner, server))):
            return "pass"
        found = orm.APIToken.find(self.db, token) if token else None
        # A token that JupyterLab holds in a tab counts only with the login of that browser.
        if found and found.client_id == API_CLIENT and self.may_open(found, owner, server):
            return "pass"
        return "other" if user else "login"

    def post(self) -> None:
        self.check_xsrf_cookie()
        self.finish(json.dumps([self.verdict(*each) for each in json.loads(self.request.body)]))


class NotYoursHandler(BaseHandler):
    @web.authenticated
    async def get(self) -> None:
        owner, _, path = self.get_argument("next", "").removeprefix("/user/").partition("/")
        own = f"{self.hub.base_url}user-redirect/{path}" if path.startswith("lab/tree/") else ""
        self.set_status(403)
        self.finish(await self.render_template("not_yours.html", owner=unquote(owner), own=own))


HANDLERS = [("/api/entrance", EntranceHandler), ("/not-yours", NotYoursHandler)]
