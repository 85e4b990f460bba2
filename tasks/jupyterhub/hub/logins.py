"""Logging in, the pages that set a password, and the end of an account."""

import asyncio
import json
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from jupyterhub import orm, roles
from jupyterhub.auth import Authenticator
from jupyterhub.handlers import BaseHandler
from jupyterhub.handlers.login import LoginHandler
from jupyterhub.utils import new_token
from node import SETTINGS, gate
from sqlalchemy import text
from throttle import Throttle
from tornado import ioloop, web

# Each user's last day. The playbook writes it.
LAST_DAYS = Path("/etc/accounts/last-days-v1.json")
PASSWD = LAST_DAYS.with_name("passwd")
# Our table in the hub's database: whose logins and tokens each name has.
UIDS = "cluster_os_uids_v1"
SWEEP_S = 5
MAX_ADDRESS = 254
THROTTLE = Throttle()


async def is_password(handler: Any, name: str, password: str) -> bool:
    # The proxy adds the last address; the client may have sent the others.
    address = handler.request.headers.get("X-Forwarded-For", "").rpartition(",")[2][:64]
    if wait_s := THROTTLE.attempt(name, address, time.monotonic()):
        raise web.HTTPError(429, f"Too many wrong passwords. Try again in {wait_s} s.")
    try:
        if await gate(ask="login", user=name, password=password[:1024]):
            THROTTLE.succeeded(name)
            return True
    except RuntimeError as error:
        handler.log.warning("login refused: %s", error)
    THROTTLE.failed(address, time.monotonic())
    await asyncio.sleep(2)
    return False


def log_out(db: Any, user: Any, tokens: list[Any]) -> None:
    user.cookie_id = new_token()
    for token in tokens:
        db.delete(token)
    db.commit()


class Sweep:
    """Logs expired and removed users out, and stops their notebooks. Promotes new admins."""

    def __init__(self, hub: Any) -> None:
        self.hub = hub
        self.ended: set[str] = set()

    async def __call__(self) -> None:
        days, today = json.loads(LAST_DAYS.read_text()), time.strftime("%Y-%m-%d", time.gmtime())
        gone = {name for (name,) in self.hub.db.query(orm.User.name) if days.get(name, "") < today}
        self.ended &= gone
        await asyncio.gather(*map(self.end, gone - self.ended))
        await self.end_replaced()
        for user in self.hub.db.query(orm.User).filter(orm.User.name.in_(SETTINGS["admins"])).all():
            if not user.admin:
                user.admin = True
                roles.assign_default_roles(self.hub.db, user)
                self.hub.db.commit()

    async def end_replaced(self) -> None:
        """A name may get a new owner between two sweeps, or while the hub is down."""
        rows = [line.split(":") for line in PASSWD.read_text().splitlines() if line]
        uids = {row[0]: int(row[2]) for row in rows}
        db = self.hub.db
        db.execute(text(f"create table if not exists {UIDS} (name text primary key, uid integer)"))
        known = text(f"select name, uid from users left join {UIDS} using (name)")
        for name, before in db.execute(known).all():
            if uids.get(name, before) == before:
                continue
            if before is not None:
                await self.end(name)
            if before is None or name in self.ended:
                values = {"name": name, "uid": uids[name]}
                db.execute(text(f"replace into {UIDS} values (:name, :uid)"), values)
                db.commit()

    async def end(self, name: str) -> None:
        user = self.hub.users[name]
        # A later account of that name must not inherit the right.
        if user.admin and name not in SETTINGS["admins"]:
            user.admin = False
            roles.strip_role(self.hub.db, user.orm_user, "admin")
        log_out(self.hub.db, user.orm_user, list(user.api_tokens))
        for server, spawner in list(user.spawners.items()):
            spawner.is_cancelled = True
            if spawner.active and not spawner.pending:
                self.hub.log.info("stopping a notebook of %s, whose account has ended", name)
                await self.hub.proxy.delete_user(user, server)
                await user.stop(server)
        if not any(each.active for each in user.spawners.values()):
            self.ended.add(name)


class PasswordForm(BaseHandler):
    def field(self, name: str) -> str:
        return str(self.get_body_argument(name, "", strip=False))[:5000]

    async def show(self, **values: object) -> None:
        self.set_status(400 if values.get("error") else 200)
        self.set_header("Cache-Control", "no-store")
        key = "" if "private" in self.field("ssh_key").lower() else self.field("ssh_key")
        self.finish(await self.render_template("password.html", ssh_key=key, **values))

    async def save(self, **request: str) -> None:
        """Other browsers are logged out, and this one in. Running notebooks go on."""
        if self.field("password") != self.field("again"):
            raise RuntimeError("The two passwords differ.")
        name = await gate(**request, password=self.field("password"), ssh_key=self.field("ssh_key"))
        THROTTLE.succeeded(name)
        user = await self.auth_to_user({"name": name})
        tokens = [each for each in user.api_tokens if each.client_id != "jupyterhub"]
        log_out(self.db, user.orm_user, tokens)
        # Somebody else may be logged in at this computer.
        self.clear_login_cookie()
        self.set_session_cookie()
        self.set_hub_cookie(user)


class InviteHandler(PasswordForm):
    async def get(self) -> None:
        await self.show(is_opening=True)

    async def post(self) -> None:
        token, login = self.field("token"), ""
        try:
            login = await gate(ask="invitation", token=token)
            if "password" not in self.request.body_arguments:
                return await self.show(login=login, token=token)
            await self.save(ask="redeem", token=token)
        except RuntimeError as error:
            return await self.show(login=login, token=token, error=str(error))
        self.redirect(self.hub.base_url)


class PasswordHandler(PasswordForm):
    @web.authenticated
    async def get(self) -> None:
        await self.show(login=self.current_user.name, is_saved="saved" in self.request.arguments)

    @web.authenticated
    async def post(self) -> None:
        login, old = self.current_user.name, self.field("old")
        try:
            if not await is_password(self, login, old):
                raise RuntimeError("The current password is wrong.")
            await self.save(ask="passwd", user=login, old=old)
        except RuntimeError as error:
            return await self.show(login=login, error=str(error))
        self.redirect(f"{self.hub.base_url}password?saved=1")


class ClusterAuthenticator(Authenticator):
    def get_handlers(self, hub: Any) -> list[tuple[str, Any]]:
        """The hub calls it once, when its database is open."""
        ioloop.PeriodicCallback(Sweep(hub), 1000 * SWEEP_S).start()
        return [
            ("/login", LoginHandler),
            ("/invite", InviteHandler),
            ("/password", PasswordHandler),
        ]

    def is_admin(self, handler: Any, authentication: dict[str, Any]) -> bool | None:
        return authentication["name"] in SETTINGS["admins"] or None

    async def authenticate(self, handler: Any, data: dict[str, str] | None) -> str | None:
        if data is None:
            return None
        name = data["username"].strip().lower()[:MAX_ADDRESS]
        if "@" in name:
            # An unknown address fails below, as an unknown name does.
            with suppress(RuntimeError):
                name = await gate(ask="owner", email=name)
        return name if await is_password(handler, name, data["password"]) else None

    async def refresh_user(self, user: Any, handler: Any = None) -> bool:
        try:
            await gate(ask="account", user=user.name)
        except RuntimeError as error:
            return "no such user" not in str(error)
        return True
