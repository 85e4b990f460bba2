"""The controller: keeps the users' cache folders, and says while role.tools is missing. It is ready
without that environment, so that a cluster without internet converges."""

from cluster_os.controller import Controller
from cluster_os.view import Values, View

from . import caches, environment


class Tools(Controller):
    def reconcile(self, view: View) -> None:
        if view.users is not None and not view.paused:
            caches.sync(caches.ROOT, {user["name"]: user["uid"] for user in view.users})

    def values(self, view: View) -> Values:
        _, reason = environment.locate()
        self.interval_s = 5 if reason else Controller.interval_s
        return {"status": f"the compilers work; {reason}"} if reason else {}
