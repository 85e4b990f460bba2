"""The page "Join a course", on which somebody without an account claims a seat with a code."""

import hmac
import secrets
import time

import seats
from course_requests import sentence
from jupyterhub.handlers import BaseHandler
from throttle import Throttle

# Names the browser, so that a claim that is sent again gets the same seat.
COOKIE = "__Host-cluster-os-join"
FIELDS = ("code", "name", "email", "number")
GUESSES = Throttle()


class JoinHandler(BaseHandler):
    def check_xsrf_cookie(self) -> None:
        """Another site's form lacks COOKIE. The hub's own token may not outlast a failover."""

    async def show(self, **values: object) -> None:
        if not self.get_cookie(COOKIE):
            self.set_cookie(
                COOKIE, secrets.token_hex(16), secure=True, httponly=True, samesite="Lax"
            )
        self.set_header("Cache-Control", "no-store")
        self.finish(await self.render_template("join.html", **values))

    async def get(self) -> None:
        await self.show(typed={})

    async def post(self) -> None:
        typed = {key: self.get_body_argument(key, "")[:1000] for key in FIELDS}
        self.set_status(400)
        try:
            token = await self.claim(typed)
        except RuntimeError as error:
            return await self.show(typed=typed, error=sentence(str(error)))
        self.redirect(f"{self.hub.base_url}invite#{token}", status=303)

    async def claim(self, typed: dict[str, str]) -> str:
        """Returns the token of the seat's link."""
        if not (browser := self.get_cookie(COOKIE)):
            raise RuntimeError("This page needs cookies. Allow them, and press Join again")
        # The proxy adds the last address; the client may have sent the others.
        address = self.request.headers.get("X-Forwarded-For", "").rpartition(",")[2][:64]
        if wait_s := GUESSES.attempt(address, address, time.monotonic()):
            self.set_status(429)
            raise RuntimeError(f"Too many wrong codes. Try again in {wait_s} s")
        if (code := seats.find_code(self.db, typed["code"])) is None:
            raise RuntimeError(
                "That code is wrong or has ended. Ask your teacher for the present one"
            )
        GUESSES.succeeded(address)
        # Several people may use one computer.
        claim = f"seat {browser} {code.course} {typed['email'].lower()}".encode()
        token = hmac.new(self.settings["cookie_secret"], claim, "sha256").hexdigest()[:32]
        person = {key: typed[key] for key in FIELDS[1:]} | {"is_claim": "1"}
        await seats.Seats(self.db, code.course, code.teacher).take(person, token)
        return token
