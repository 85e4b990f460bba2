from importlib.util import find_spec

# `make test` installs the group `nbgrader` of pyproject.toml for this folder.
if find_spec("nbgrader"):
    from .course import course, released  # noqa: F401
else:
    collect_ignore_glob = ["test_*.py"]
