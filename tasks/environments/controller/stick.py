"""The packed environments that the installer has copied from the stick.

A role's is used in place of a build of the same recipe. A site's is offered on every node, until
the configuration replaces or removes it.
"""

import json
from collections import Counter
from pathlib import Path

from cluster_os.system import PACKED, log, read_json, write_file

from . import agent
from .cluster import NAME, OF_ROLE, Cluster, Version
from .common import ANY_PLATFORM, PLATFORM, STATE, VERSION, mapping, text
from .image import OF_DATA
from .packed import MAGIC, TRAILER_BYTES

# The images, by NAME/VERSION.
RECORD = STATE / "stick-v1.json"
# Those of a recovered backup, until the service has added them to the record.
RECOVERED = STATE / "stick-recovered-v1.json"


def of_site() -> dict[str, str]:
    """The images of the site's environments, which the configuration does not list."""
    images: dict[str, str] = read_json(RECORD) or {}
    return {key: image for key, image in images.items() if not key.startswith(OF_ROLE)}


def key_of(file: Path) -> str | None:
    """None for a file that is damaged, or is for another platform."""
    with file.open("rb") as image:
        image.seek(max(0, file.stat().st_size - TRAILER_BYTES))
        trailer = image.read()
    try:
        about = mapping(json.loads(trailer.removeprefix(MAGIC.encode())))
    except ValueError:
        return None
    name, version = text(about.get("name"), NAME), text(about.get("version"), VERSION)
    fits = about.get("platform") in (PLATFORM, ANY_PLATFORM)
    return f"{name}/{version}" if name and version and fits else None


def add_to(cluster: Cluster) -> dict[str, str]:
    """Adds the site's environments to the cluster's, and returns all images that are still wanted."""
    wanted = {version.key for versions in cluster.environments.values() for version in versions}
    images: dict[str, str] = read_json(RECORD) or {}
    if RECOVERED.exists():
        images |= read_json(RECOVERED) or {}
        write_file(RECORD, json.dumps(images))
        RECOVERED.unlink()
    for file in sorted(PACKED.glob("*.env")):
        key = key_of(file)
        # That of a role that is off stays where it is: an unused artifact would be deleted.
        if key and (key in wanted or not key.startswith(OF_ROLE)):
            log(f"{key}: taking it from the stick")
            images[key] = agent.add_artifact(file)
            write_file(RECORD, json.dumps(images))
            file.unlink()
    offered = [
        (key, image)
        for peer in cluster.peers
        for key, image in peer.of_stick().items()
        if peer.platform == PLATFORM or key.startswith(OF_DATA)
    ]
    # A later stick may bring another version. All nodes keep the one that most of them have.
    held = [*images.items(), *sorted(offered)]
    counts = Counter(key for key, _ in held)
    for key, image in sorted(held, key=lambda each: (-counts[each[0]], each[0])):
        name, version = key.split("/")
        if name.startswith(OF_ROLE) or name in cluster.environments:
            continue
        if cluster.removed_from_stick.get(name) != version:
            cluster.environments[name] = [Version(name, version, None, image, is_of_stick=True)]
            images[key] = image
            wanted.add(key)
    images = {k: image for k, image in images.items() if k in wanted or k.startswith(OF_ROLE)}
    if images or RECORD.exists():
        write_file(RECORD, json.dumps(images))
    return images
