"""The environments that this node should have, and the settings for them."""

from cluster_os.system import Waiting, read_json
from cluster_os.view import Values, View

from .common import STATE

# The playbook writes it. It has the list of environments only if that has a template.
SETTINGS = STATE / "wanted-v2.json"
# Of release 1.1, which always had the list. It counts until the playbook has run.
EARLIER = STATE / "wanted.json"
FOLLOWED = STATE / "followed-v1.json"


def settings() -> Values:
    found: Values = read_json(SETTINGS) or read_json(EARLIER)
    return found


def read(view: View | None = None) -> Values:
    """The settings, with the list of the view, or else the last one."""
    wanted = settings()
    followed = view.keep_followed(FOLLOWED) if view else read_json(FOLLOWED) or {}
    # Taking that for an empty list would remove every environment.
    if wanted["environments"] is None and not followed:
        raise Waiting("waiting for the list of environments")
    return wanted | followed
