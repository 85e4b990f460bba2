"""Changes the repository's password in two steps, so that the configured one always opens it."""

import json
import tempfile

from .restic import Repository
from .settings import RUN


def add(repository: Repository, password: str) -> None:
    repository.read("unlock")
    with tempfile.NamedTemporaryFile("w", dir=RUN) as file:
        file.write(password)
        file.flush()
        repository.read("key", "add", f"--new-password-file={file.name}")


def remove_others(repository: Repository) -> None:
    """Also a key that somebody has added with the old password."""
    repository.read("unlock")
    for key in json.loads(repository.read("key", "list", "--json")):
        if not key["current"]:
            repository.read("key", "remove", key["id"])
