"""Files that the home reaches by a link, such as a course's folders."""

import os
import re
from typing import Any

from cluster_kernels import Contents
from jupyter_core.paths import is_hidden
from jupyter_server.base.handlers import AuthenticatedFileHandler
from tornado import web

HANDED_IN = re.compile(r"/shared/groups/[^/]+/hand-in/")


class FilesThroughLinks(AuthenticatedFileHandler):
    def validate_absolute_path(self, root: str, absolute_path: str) -> Any:
        """Tornado refuses a link that leaves the home. The user can read its target anyway."""
        if os.path.commonpath([root, absolute_path]) != os.path.normpath(root):
            raise web.HTTPError(403)
        target = web.StaticFileHandler.validate_absolute_path(self, "/", absolute_path)
        if not self.contents_manager.allow_hidden and is_hidden(absolute_path, root):
            raise web.HTTPError(404)
        return target


class CourseContents(Contents):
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
