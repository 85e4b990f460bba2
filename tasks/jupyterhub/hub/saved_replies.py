"""Holds the reply to a change of somebody's access until the proxy has closed what lost its right,
and keeper.py has saved the database."""

import asyncio
import re
from typing import Any

from jupyterhub.handlers import BaseHandler

KEEPER = "/state/keeper.socket"
SAVE_S = 20
# Tokens, users, groups and shares, and the pages that end logins. Not notebooks or their activity.
CHANGES = re.compile(
    r"GET /hub/logout"
    r"|POST /hub/(password|invite|class/[^/]+)"
    r"|(POST|PUT|PATCH|DELETE) /hub/api/(?!oauth2|batchspawner|entrance|users/[^/]+/(server|activity)).*"
)
UNSAVED = "This change could not be saved, and may be undone. Try again in a minute."

plain_finish = BaseHandler.finish


async def is_saved() -> bool:
    try:
        async with asyncio.timeout(SAVE_S):
            reader, writer = await asyncio.open_unix_connection(KEEPER)
            try:
                return await reader.read() == b"saved"
            finally:
                writer.close()
    except OSError:
        return False


async def finish_when_saved(handler: Any, chunk: object) -> None:
    await handler.authenticator.sweep.recheck()
    if not await is_saved():
        # The headers stay, as they may clear a cookie.
        handler.set_status(503)
        handler.set_header("Content-Type", "text/plain")
        handler._write_buffer, chunk = [], UNSAVED
    plain_finish(handler, chunk)


def finish(handler: Any, chunk: object = None) -> Any:
    request = f"{handler.request.method} {handler.request.path}"
    if handler.get_status() >= 400 or not CHANGES.fullmatch(request):
        return plain_finish(handler, chunk)
    handler._auto_finish = False
    handler.saving = asyncio.ensure_future(finish_when_saved(handler, chunk))
    return handler.saving


def install() -> None:
    BaseHandler.finish = finish
