"""Each browser's login, as a cookie that also goes to the notebooks' paths, where the proxy checks it.

JupyterHub's own cookie is the same in all of a user's browsers, so it counts only beside this one.
"""

import secrets
import time
from typing import Any

from jupyterhub import orm
from jupyterhub._xsrf_utils import _get_signed_value_urlsafe
from jupyterhub.handlers import BaseHandler, UserUrlHandler
from jupyterhub.utils import new_token
from node import SETTINGS
from sqlalchemy import text

HAS_SUBDOMAINS = bool(SETTINGS.get("domain_url"))
# With __Host-, no other name or path can give a browser a second one.
COOKIE = f"__{'Secure' if HAS_SUBDOMAINS else 'Host'}-cluster-os-login"
# Our table in the hub's database: the browsers that have logged out, until their cookies expire.
LOGOUTS = "cluster_os_logouts_v1"
MAX_LOGOUTS = 100
# By login name: the cookie of the browser that changes the password, and until when it still opens
# notebooks. JupyterLab gives a kernel up if one request is refused before the new cookie is there.
REPLACED: dict[str, tuple[str, float]] = {}
OVERLAP_S = 30
# Without subdomains, a notebook's page has the hub's origin, and may stay open while the next person
# logs in. It gets no hold on the hub's windows, cached pages or token against forged requests.
SHIELD = {
    "headers": {"Cross-Origin-Opener-Policy": "noopener-allow-popups", "Cache-Control": "no-store"},
    "xsrf_cookie_kwargs": {"httponly": True, "secure": True},
}
# Sec-Fetch-Mode and -Dest of a window, a download and a picture: no script reads such an answer.
UNREADABLE = [("navigate", "document"), ("navigate", "empty"), ("no-cors", "image")]

plain_stopped = UserUrlHandler.get
plain_user, plain_set, plain_clear = (
    BaseHandler.get_current_user_cookie,
    BaseHandler.set_hub_cookie,
    BaseHandler.clear_login_cookie,
)


def create_table(db: Any) -> None:
    db.execute(text(f"create table if not exists {LOGOUTS} (id text primary key, user, at)"))
    db.commit()


def login_of(handler: Any, cookie: str) -> tuple[Any, str]:
    """The user, or None, and the id of the browser."""
    value = handler.get_signed_cookie(COOKIE, cookie, handler.cookie_max_age_days)
    cookie_id, _, browser = (value or b"").decode().partition(" ")
    query = text(f"select 1 from {LOGOUTS} where id = :id")
    if not browser or handler.db.execute(query, {"id": browser}).first():
        return None, ""
    return handler.db.query(orm.User).filter_by(cookie_id=cookie_id).first(), browser


def overlap(handler: Any, name: str) -> None:
    REPLACED[name] = handler.get_cookie(COOKIE, ""), time.monotonic() + OVERLAP_S


def is_overlapping(name: str, cookie: str) -> bool:
    replaced, until = REPLACED.get(name, ("", 0))
    return time.monotonic() < until and secrets.compare_digest(replaced.encode(), cookie.encode())


def scope_of(handler: Any) -> dict[str, Any]:
    return {"path": "/", "secure": True} | ({"domain": handler.domain} if HAS_SUBDOMAINS else {})


def is_readable(handler: Any) -> bool:
    """Whether a browser may give the answer to a script. Other clients send neither header."""
    kind = tuple(handler.request.headers.get(f"Sec-Fetch-{each}") for each in ("Mode", "Dest"))
    return kind[1] is not None and kind not in UNREADABLE


def has_token_of(handler: Any, user: Any) -> bool:
    """JupyterHub would give any script of its origin a page, and with it the token in its forms."""
    token = handler.get_argument("_xsrf", None) or handler.request.headers.get("X-XSRFToken")
    signed = _get_signed_value_urlsafe(handler, "_xsrf", token) or b""
    return signed.endswith(f":{user.cookie_id}".encode())


def get_current_user_cookie(handler: Any) -> Any:
    owner, _ = login_of(handler, handler.get_cookie(COOKIE, ""))
    is_own = owner and (not is_readable(handler) or has_token_of(handler, owner))
    user = plain_user(handler) if is_own else None
    return user if user and user.id == owner.id else None


def set_hub_cookie(handler: Any, user: Any) -> None:
    plain_set(handler, user)
    value = f"{user.cookie_id} {secrets.token_hex(8)}"
    handler._set_cookie(COOKIE, value, samesite="Lax", **scope_of(handler))


def clear_login_cookie(handler: Any, name: str | None = None) -> None:
    plain_clear(handler, name)
    handler.clear_cookie(COOKIE, **scope_of(handler))
    user, browser = login_of(handler, handler.get_cookie(COOKIE, ""))
    if user is None:
        return
    REPLACED.pop(user.name, None)
    db, now = handler.db, int(time.time())
    values = {"id": browser, "user": user.id, "at": now}
    values["expired"] = now - 86400 * handler.cookie_max_age_days
    db.execute(text(f"delete from {LOGOUTS} where at < :expired"), values)
    db.execute(text(f"insert into {LOGOUTS} values (:id, :user, :at)"), values)
    own = f"from {LOGOUTS} where user = :user"
    # The database has 1 MiB, so this user's browsers all log in again.
    if db.execute(text(f"select count(*) {own}"), values).scalar() > MAX_LOGOUTS:
        user.cookie_id = new_token()
        db.execute(text(f"delete {own}"), values)
    db.commit()


def get_stopped_notebook(handler: Any, user_name: str, user_path: str) -> Any:
    """JupyterLab's requests count as anonymous here, and it cannot show the login page."""
    if handler.current_user is None and is_readable(handler):
        return handler.non_get(user_name, user_path)
    return plain_stopped(handler, user_name, user_path)


def install() -> None:
    UserUrlHandler.get = get_stopped_notebook
    BaseHandler.get_current_user_cookie = get_current_user_cookie
    BaseHandler.set_hub_cookie = set_hub_cookie
    BaseHandler.clear_login_cookie = clear_login_cookie
