"""Renames the image in a user's archive, which could otherwise replace any image of the node."""

import io
import json
import posixpath
import tarfile
from typing import IO, Any

from cluster_os.system import Failure

MAX_BYTES = 8 * 2**30
MAX_FILES = 2000
MAX_INDEX = 2**20


def only_one(images: Any) -> dict[str, Any]:
    if not isinstance(images, list) or not images or not isinstance(images[0], dict):
        raise Failure("the archive has no image")
    # An OCI index lists an image once for each of its names.
    if len({json.dumps(each.get("digest") or each.get("Config")) for each in images}) > 1:
        raise Failure("the archive has several images; save only one")
    return images[0]


def renamed(file: str, data: bytes, name: str) -> bytes:
    """It is built from known keys, as containerd would also read `repotags`."""
    index = json.loads(data)
    if file == "manifest.json":
        image = only_one(index)
        entry = {"Config": image["Config"], "Layers": image["Layers"], "RepoTags": [name]}
        return json.dumps([entry]).encode()
    image = only_one(index["manifests"])
    entry = {key: image[key] for key in ("mediaType", "digest", "size")}
    entry["annotations"] = {"io.containerd.image.name": name}
    return json.dumps({"schemaVersion": 2, "manifests": [entry]}).encode()


def copy_renamed(source: IO[bytes], target: IO[bytes], name: str) -> None:
    size, has_index = 0, False
    try:
        with tarfile.open(fileobj=source, mode="r|*") as old:
            with tarfile.open(fileobj=target, mode="w|") as new:
                for count, member in enumerate(old):
                    if (size := size + member.size) > MAX_BYTES or count >= MAX_FILES:
                        raise Failure(
                            f"the archive has over {MAX_BYTES >> 30} GiB or {MAX_FILES} files"
                        )
                    info = tarfile.TarInfo(posixpath.normpath(f"/{member.name}").lstrip("/"))
                    is_index = info.name in ("manifest.json", "index.json")
                    if member.issym() and not is_index:
                        info.type, info.linkname = tarfile.SYMTYPE, member.linkname
                        new.addfile(info)
                    elif member.isfile() and (file := old.extractfile(member)):
                        info.size, has_index = member.size, has_index or is_index
                        if is_index:
                            data = renamed(info.name, file.read(MAX_INDEX), name)
                            info.size, file = len(data), io.BytesIO(data)
                        new.addfile(info, file)
    except (tarfile.TarError, ValueError, LookupError, TypeError, AttributeError, RecursionError):
        has_index = False
    if not has_index:
        raise Failure("it is not an OCI or Docker image archive")
