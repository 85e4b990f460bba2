"""The hub's addresses, as controller/links.py has chosen them."""

from node import SETTINGS
from tornado.web import RequestHandler


def hub_urls(handler: RequestHandler) -> list[str]:
    """The first is for links. The others are for a device that cannot resolve its name."""
    return SETTINGS.get("links", {}).get("urls") or [f"https://{handler.request.host}"]


def login_url(handler: RequestHandler) -> str:
    """Where the site's login returns to."""
    return SETTINGS.get("links", {}).get("login") or f"https://{handler.request.host}"
