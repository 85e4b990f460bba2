"""The controller: deploys the hub from Kubernetes' acting server, and reports on it."""

import json
import time

from cluster_os.controller import Controller
from cluster_os.live import NOTICE
from cluster_os.system import Failure, Waiting, read_json, read_text, write_file
from cluster_os.view import Values, View

from .accounts import ACCOUNTS, SETTINGS, read_settings, write_accounts
from .certificate import DAY_S
from .deploy import PROGRAM, deploy, is_upgrading, kubectl
from .health import is_answering, protection
from .settings import LIVE, add_cluster, check_settings, site_network, url_of

# A first start waits for Kubernetes, and may be slow.
STARTUP_S = 600


class Hub(Controller):
    environment = "jupyter"
    interval_s = 30
    max_retry_s = 5
    inputs: object = None
    changed_at = 0.0
    deployed_at = 0.0
    is_rolling = False
    has_answered = False

    def reconcile(self, view: View) -> None:
        settings, kubernetes = read_json(SETTINGS), view.local.get("kubernetes", {})
        if settings is None:
            if view.published.get("kubernetes", {}).get(view.me.id, {}).get("node_roles"):
                raise Waiting("the hub is being installed")
            return
        if view.users is not None:
            write_accounts(view.users, settings["homes"])
        check_settings(settings)
        live = {key: value for key, value in settings["hub"].items() if key in LIVE}
        if notice := read_text(NOTICE):
            live["notice"] = notice
        write_file(ACCOUNTS / "settings-v1.json", json.dumps(live), 0o644)
        settings, prefix = read_settings(), view.environment(self.environment)
        add_cluster(settings, view)
        if oidc := settings["hub"].get("oidc"):
            oidc.update(site_network())
        now, inputs = time.monotonic(), (settings, prefix, kubernetes)
        if inputs != self.inputs:
            self.inputs, self.changed_at, self.deployed_at = inputs, now, 0
        # Daily by the wall clock, to renew the certificate in time.
        is_due = abs(time.time() - self.deployed_at) > DAY_S
        if kubernetes.get("acts_for") and is_due and not is_upgrading(view):
            deploy(settings, prefix, kubernetes["issue"])
            self.changed_at, self.deployed_at, self.is_rolling = now, time.time(), True
        # The old pod still answers for a moment.
        if self.is_rolling:
            rollout = kubectl("rollout", "status", "deployment/hub", "--watch=false")
            self.is_rolling = "successfully rolled out" not in rollout
        answers = is_answering(settings)
        self.has_answered |= answers
        if answers and not self.is_rolling:
            return
        is_starting = now - self.changed_at < STARTUP_S
        if is_starting and (answers or not self.has_answered):
            raise Waiting("the hub is starting")
        # A hub that restarts is an outage for its users, but no failure of the role yet.
        self.grace_s = STARTUP_S if is_starting else Controller.grace_s
        raise Failure("the hub does not answer; see: kubectl -n jupyter describe pods")

    def values(self, view: View) -> Values:
        settings = read_json(SETTINGS) or {}
        environment = view.local.get("environments", {}).get("jupyter", {})
        status = (url := url_of(settings, view)) and f"{url}, or the same port of any node"
        return {
            "program": PROGRAM,
            "status": status,
            "invitation_url": url and f"{url}/hub/invite",
            "protection": protection(settings, environment),
        }
