"""Files that the home reaches by a link, such as a course's folders."""

import asyncio
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Any

from cluster_common import is_sticky, may_remove, take_over
from cluster_deleting import ContentsWithTrash
from jupyter_core.paths import is_hidden
from jupyter_server.base.handlers import AuthenticatedFileHandler
from jupyter_server.services.contents.filecheckpoints import AsyncFileCheckpoints
from tornado import web

HANDED_IN = re.compile(r"/shared/groups/[^/]+/hand-in/")
UPLOADING = ".uploading"


class FilesThroughLinks(AuthenticatedFileHandler):
    def validate_absolute_path(self, root: str, absolute_path: str) -> Any:
        """Tornado refuses a link that leaves the home. The user can read its target anyway."""
        if os.path.commonpath([root, absolute_path]) != os.path.normpath(root):
            raise web.HTTPError(403)
        target = web.StaticFileHandler.validate_absolute_path(self, "/", absolute_path)
        if not self.contents_manager.allow_hidden and is_hidden(absolute_path, root):
            raise web.HTTPError(404)
        return target


class OwnCheckpoints(AsyncFileCheckpoints):
    def checkpoint_path(self, checkpoint_id: str, path: str) -> Any:
        """In `common`, the usual folder would belong to the first student who saves there."""
        is_common = is_sticky(Path(self._get_os_path(path.strip("/"))).parent)
        self.checkpoint_dir = ".ipynb_checkpoints" + f"-{os.getuid()}" * is_common
        return super().checkpoint_path(checkpoint_id, path)


def open_existing(path: str, flags: int) -> int:
    return os.open(path, flags & ~os.O_CREAT)


class CourseContents(ContentsWithTrash):
    def _checkpoints_class_default(self) -> type:
        return OwnCheckpoints

    @contextmanager
    def atomic_writing(self, os_path: str, text: bool = True, **more: Any) -> Iterator[IO[Any]]:
        """In a sticky folder, Linux refuses O_CREAT for another's file, even to a teacher."""
        path = Path(os_path)
        if is_sticky(path.parent) and path.exists() and path.stat().st_uid != os.getuid():
            mode = "w" if text else "wb"
            with self.perm_to_403(os_path), open(path, mode, opener=open_existing, **more) as file:
                yield file
        else:
            with super().atomic_writing(os_path, text=text, **more) as file:
                yield file

    async def save(self, model: dict[str, Any], path: str = "") -> Any:
        """A large upload comes in chunks: 1, 2 and so on, then -1. Until then it has another name."""
        path, chunk = path.strip("/"), model.get("chunk")
        file = Path(self._get_os_path(path))
        if chunk is None or not os.access(file.parent, os.W_OK):
            return await super().save(model, path)
        draft = Path(self._get_os_path(path + UPLOADING))
        with self.perm_to_403(str(file)):
            if chunk == 1:
                # It may be another user's file, or a link.
                draft.unlink(missing_ok=True)
            elif not draft.exists():
                raise web.HTTPError(400, "The start of %s is gone. Upload it again.", path)
            saved = await super().save(model, path + UPLOADING)
            if chunk != -1:
                return saved
            await asyncio.to_thread(self.finish_upload, draft, file)
        return await self.get(path, content=False)

    def finish_upload(self, draft: Path, file: Path) -> None:
        if os.path.lexists(file):
            # It keeps its owner, mode and links.
            with draft.open("rb") as source, self.atomic_writing(str(file), text=False) as target:
                shutil.copyfileobj(source, target)
            draft.unlink()
        else:
            draft.rename(file)

    async def rename_file(self, old_path: str, new_path: str) -> None:
        if os.path.lexists(path := Path(self._get_os_path(old_path.strip("/")))):
            await asyncio.to_thread(take_over, path)
            # Jupyter would copy it before it fails.
            if not may_remove(path):
                raise web.HTTPError(403, "Permission denied: %s", old_path)
        await super().rename_file(old_path, new_path)

    def _files_handler_class_default(self) -> type:
        return FilesThroughLinks

    async def get(self, path: str, *args: Any, **kwargs: Any) -> Any:
        """Files in a hand-in folder open read-only. An autosave or a checkpoint would make them late."""
        model = await super().get(path, *args, **kwargs)
        if model["type"] != "directory" and HANDED_IN.match(
            os.path.realpath(self._get_os_path(path))
        ):
            model["writable"] = False
        return model
