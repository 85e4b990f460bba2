"""JupyterLab's side of the trash. extensions/labextensions has its menu entries."""

import asyncio
import json
import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, TypeVar

import cluster_trash
from cluster_kernels import Contents
from jupyter_core.paths import is_hidden
from jupyter_server.auth.decorator import authorized
from jupyter_server.base.handlers import APIHandler
from tornado import web

T = TypeVar("T")
LISTING_RETRIES = 3


async def change(verb: str, work: Callable[[Path], T], contents: Any, path: str) -> T:
    file = Path(contents._get_os_path(path.strip("/")))
    if not os.path.lexists(file):
        raise web.HTTPError(404, "%s does not exist", path)
    if not path.strip("/") or (not contents.allow_hidden and is_hidden(file, contents.root_dir)):
        raise web.HTTPError(400, "Cannot %s %s", verb, path)
    try:
        return await asyncio.to_thread(work, file)
    except OSError as error:
        status = 403 if isinstance(error, PermissionError) else 400
        raise web.HTTPError(status, "Cannot %s %s: %s", verb, path, error.strerror) from error


class ContentsWithTrash(Contents):
    async def delete(self, path: str) -> None:
        await change("delete", cluster_trash.delete, self, path)
        # Jupyter creates the checkpoints' folder to look into it, which fails on a full disk.
        with suppress(OSError, web.HTTPError):
            if not cluster_trash.is_inside(Path(self._get_os_path(path))):
                await self.checkpoints.delete_all_checkpoints(path)
        self.emit(data={"action": "delete", "path": path.strip("/")})

    async def save(self, model: dict[str, Any], path: str = "") -> Any:
        if cluster_trash.is_inside(Path(self._get_os_path(path.strip("/")))):
            raise web.HTTPError(400, "Files in the trash are deleted. Save in another folder.")
        return await super().save(model, path)

    async def _dir_model(self, path: str, content: bool = True) -> Any:
        """Jupyter calls a folder missing if one of its files goes during the listing."""
        for _ in range(LISTING_RETRIES):
            with suppress(web.HTTPError):
                return await super()._dir_model(path, content)
        return await super()._dir_model(path, content)


class TrashHandler(APIHandler):
    auth_resource = "contents"

    def answer(self, path: Path) -> None:
        self.finish(json.dumps({"path": os.path.relpath(path, self.contents_manager.root_dir)}))

    @web.authenticated
    @authorized
    def get(self) -> None:
        """Gives the trash's path."""
        self.answer(cluster_trash.link_in_home())

    @web.authenticated
    @authorized
    async def post(self) -> None:
        """Restores the file `path`, and gives its new path."""
        path = self.get_query_argument("path", strip=False)
        self.answer(await change("restore", cluster_trash.restore, self.contents_manager, path))


def serve_trash(server: Any) -> None:
    with suppress(OSError):
        cluster_trash.create()
    server.web_app.add_handlers(".*$", [(f"{server.base_url}api/cluster-trash", TrashHandler)])
