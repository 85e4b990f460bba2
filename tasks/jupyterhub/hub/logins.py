"""Logging in, and the pages that set a password."""

import asyncio
import time
from contextlib import suppress
from typing import Any

import browsers
from entrance import API_CLIENT
from jupyterhub.auth import Authenticator
from jupyterhub.handlers import BaseHandler
from jupyterhub.handlers.login import LoginHandler
from node import SETTINGS, gate
from pool import POOL
from rights import SWEEP_S, Sweep, lock_of, log_out, remains_of
from throttle import Throttle
from tornado import ioloop, web

MAX_ADDRESS = 254
THROTTLE = Throttle()


async def is_password(handler: Any, name: str, password: str) -> bool:
    # The proxy adds the last address; the client may have sent the others.
    address = handler.request.headers.get("X-Forwarded-For", "").rpartition(",")[2][:64]
    if wait_s := THROTTLE.attempt(name, address, time.monotonic()):
        raise web.HTTPError(429, f"Too many wrong passwords. Try again in {wait_s} s.")
    try:
        async with lock_of(name):
            if account := await gate(ask="login", user=name, password=password[:1024]):
                # Or the next sweep would end this login too.
                await handler.authenticator.sweep.follow_reset(name, account)
                THROTTLE.succeeded(name)
                return True
    except RuntimeError as error:
        handler.log.warning("login refused: %s", error)
    THROTTLE.failed(address, time.monotonic())
    await asyncio.sleep(2)
    return False


class PasswordForm(BaseHandler):
    def field(self, name: str) -> str:
        return str(self.get_body_argument(name, "", strip=False))[:5000]

    async def show(self, **values: object) -> None:
        self.set_status(400 if values.get("error") else 200)
        self.set_header("Cache-Control", "no-store")
        key = "" if "private" in self.field("ssh_key").lower() else self.field("ssh_key")
        self.finish(await self.render_template("password.html", ssh_key=key, **values))

    async def save(self, name: str, session: str = "", **request: str) -> Any:
        """Logs all browsers out, and returns the user. Open notebooks go on in that of `session`."""
        if self.field("password") != self.field("again"):
            raise RuntimeError("The two passwords differ.")
        async with lock_of(name):
            await gate(**request, password=self.field("password"), ssh_key=self.field("ssh_key"))
            THROTTLE.succeeded(name)
            if session:
                browsers.overlap(self, name)
            # The password is saved, and the next sweep catches up.
            with suppress(RuntimeError):
                await self.authenticator.sweep.follow_reset(name, session=session)
            user = await self.auth_to_user({"name": name})
            tokens = [each for each in user.api_tokens if each.client_id != API_CLIENT]
            others = [each for each in tokens if not session or each.session_id != session]
            log_out(self.db, user.orm_user, others, is_own_change=bool(session))
        return user


class InviteHandler(PasswordForm):
    def check_xsrf_cookie(self) -> None:
        """The form's token ends with the browser's earlier login, as at a first tap on Save."""
        if self.request.headers.get("Sec-Fetch-Site") != "same-origin":
            super().check_xsrf_cookie()

    async def get(self) -> None:
        await self.show(is_opening=True)

    async def post(self) -> None:
        token, login = self.field("token"), ""
        # A second tap on Save waits for the first.
        async with lock_of(f"link {token}"):
            try:
                if not (login := await gate(ask="invitation", token=token)):
                    return await self.show(is_waiting=True, token=token)
                if "password" not in self.request.body_arguments:
                    return await self.show(login=login, token=token)
                user = await self.save(login, ask="redeem", token=token)
            except RuntimeError as error:
                if login or not (user := await self.already_saved()):
                    return await self.show(login=login, token=token, error=str(error))
        # Somebody else may be logged in at this computer.
        self.clear_login_cookie()
        self.set_session_cookie()
        self.set_hub_cookie(user)
        self.redirect(self.hub.base_url)

    async def already_saved(self) -> Any:
        """The form of a used link is a login like any other."""
        name, password = self.field("login")[:MAX_ADDRESS], self.field("password")
        if name and password and await is_password(self, name, password):
            return await self.auth_to_user({"name": name})
        return None


class PasswordHandler(PasswordForm):
    @web.authenticated
    async def get(self) -> None:
        login, saved = self.current_user.name, self.get_argument("saved", "")
        remains = await remains_of(login) if saved == "ended" else None
        await self.show(login=login, is_saved=bool(saved), remains=remains, ends=True)

    @web.authenticated
    async def post(self) -> None:
        login, old, ends = self.current_user.name, self.field("old"), self.field("ends")
        request = {"ask": "passwd", "user": login, "old": old, "ends": ends}
        try:
            if not await is_password(self, login, old):
                raise RuntimeError("The current password is wrong.")
            user = await self.save(login, self.get_session_cookie(), **request)
        except RuntimeError as error:
            return await self.show(login=login, error=str(error), ends=ends)
        self.set_hub_cookie(user)
        self.redirect(f"{self.hub.base_url}password?saved={'ended' if ends else 1}")


class ClusterAuthenticator(Authenticator):
    def get_handlers(self, hub: Any) -> list[tuple[str, Any]]:
        """The hub calls it once, when its database is open."""
        browsers.create_table(hub.db)
        self.sweep = Sweep(hub)
        ioloop.PeriodicCallback(self.sweep, 1000 * SWEEP_S).start()
        ioloop.IOLoop.current().add_callback(POOL.run)
        return [
            ("/login", LoginHandler),
            ("/invite", InviteHandler),
            ("/password", PasswordHandler),
        ]

    def is_admin(self, handler: Any, authentication: dict[str, Any]) -> bool:
        return authentication["name"] in SETTINGS["admins"]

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
