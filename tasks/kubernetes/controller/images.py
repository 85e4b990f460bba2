"""Container images: two tiny ones made of this node's own files, and those that the operator imports.

`pause` holds busybox and the C library, which is all that a conda environment needs. `base` adds
bash, a locale and busybox' commands.
"""

import hashlib
import io
import json
import tarfile
import tempfile
from pathlib import Path

from cluster_os.system import Failure, log, run

from .common import Settings

Entry = tuple[tarfile.TarInfo, bytes]
# So that kubelet never collects what no registry can give back.
PINNED = "io.cri-containerd.pinned=pinned"


def entry(name: str, data: bytes = b"", kind: bytes = tarfile.REGTYPE, target: str = "") -> Entry:
    info = tarfile.TarInfo(name.lstrip("/"))
    info.type, info.linkname, info.size = kind, target, len(data)
    info.mode = 0o1777 if name == "tmp" else 0o755
    return info, data


def archive(entries: list[Entry]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as tar:
        for info, data in entries:
            tar.addfile(info, io.BytesIO(data))
    return buffer.getvalue()


def image(name: str, entries: list[Entry], command: list[str]) -> bytes:
    layer = archive(entries)
    config = {
        "os": "linux",
        "architecture": run("dpkg", "--print-architecture").strip(),
        "config": {"Cmd": command, "Env": ["PATH=/usr/bin", "LANG=C.UTF-8"]},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }
    manifest = [
        {"Config": "config.json", "RepoTags": [f"localhost/{name}:1"], "Layers": ["layer.tar"]}
    ]
    texts = {"config.json": config, "manifest.json": manifest}
    parts = [entry(file, json.dumps(value).encode()) for file, value in texts.items()]
    return archive([entry("layer.tar", layer), *parts])


def own_images() -> list[bytes]:
    def copied(path: str) -> Entry:
        inside = path if path.startswith("/usr/") else f"/usr{path}"
        return entry(inside, Path(path).read_bytes())

    def linked(name: str, target: str) -> Entry:
        return entry(name, kind=tarfile.SYMTYPE, target=target)

    listed = run("dpkg", "-L", "libc6").split()
    libc = [p for p in listed if ".so" in p and "/gconv/" not in p and not p.startswith("/etc")]
    locale = [str(each) for each in Path("/usr/lib/locale/C.utf8").rglob("*") if each.is_file()]
    # The machine's own busybox may be linked dynamically.
    pause = [
        *(linked(name, f"usr/{name}") for name in ("bin", "sbin", "lib", "lib64")),
        *(copied(path) for path in ["/bin/busybox", *libc] if Path(path).is_file()),
    ]
    base = [
        entry("tmp", kind=tarfile.DIRTYPE),
        *pause,
        # A mounted folder follows changes, and a mounted file does not.
        *(linked(f"etc/{name}", f"accounts/{name}") for name in ("passwd", "group")),
        *(copied(path) for path in ["/bin/bash", *locale] if Path(path).is_file()),
        *(copied(str(path)) for path in Path("/usr/lib").glob("*-linux-gnu/libtinfo.so.6")),
        *(
            linked(f"usr/bin/{name}", "busybox")
            for name in run("busybox", "--list").split()
            if name not in ("busybox", "bash")
        ),
    ]
    sleep = ["/usr/bin/busybox", "sleep", "inf"]
    return [image("pause", pause, sleep), image("base", base, ["sh"])]


class Images:
    def __init__(self, ctr: tuple[str, ...]) -> None:
        self._ctr = (*ctr, "--namespace=k8s.io", "images")
        self._done: set[str] = set()
        self._failed: dict[str, str] = {}

    def ensure_own(self, settings: Settings) -> None:
        if "own" in self._done:
            return
        for data in own_images():
            with tempfile.NamedTemporaryFile() as file:
                file.write(data)
                file.flush()
                self._import(file.name, settings)
        self._done.add("own")

    def ensure_imported(self, settings: Settings) -> None:
        wanted = {k: path for k, path in settings["artifacts"].items() if k.startswith("image_")}
        for name, path in wanted.items():
            if path not in self._done:
                self._done.add(path)
                try:
                    self._import(path, settings)
                    log(f"imported {name}")
                except Failure as error:
                    self._failed[path] = f"the artifact {name} cannot be imported: {error}"
        for path in wanted.values():
            if path in self._failed:
                raise Failure(self._failed[path])

    def _import(self, path: str, settings: Settings) -> None:
        snapshotter = ["--snapshotter=native"] if settings["container"] else []
        before = set(run(*self._ctr, "list", "--quiet").split())
        run(*self._ctr, "import", *snapshotter, path, timeout=1800)
        for name in set(run(*self._ctr, "list", "--quiet").split()) - before:
            run(*self._ctr, "label", name, PINNED)
