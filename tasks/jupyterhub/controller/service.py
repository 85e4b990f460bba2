"""The controller: deploys the hub from Kubernetes' acting server, and reports on it."""

import json
import time

from cluster_os.address import set_open_ports
from cluster_os.controller import Controller
from cluster_os.live import NOTICE
from cluster_os.logins import current_users
from cluster_os.system import Failure, Waiting, read_json, read_text, write_file
from cluster_os.view import Values, View

from .accounts import ACCOUNTS, SETTINGS, read_settings, write_accounts
from .acme import Renewal
from .authority import DAY_S
from .deploy import PROGRAM, admit, deploy, is_upgrading
from .gate_pool import capacities_by_group, write_shares
from .health import is_answering, is_serving, protection
from .links import for_pages, urls_of
from .settings import LIVE, add_cluster, check_settings, site_network
from .stored import kubectl, refresh_pod
from .web_ports import WebPorts, wanted_ports

# A first start waits for Kubernetes, and may be slow.
STARTUP_S = 600


def is_current(settings: Values) -> bool:
    """During an upgrade they are those of release 1.1, as playbooks wait for the last node."""
    return "has_http" in settings


class Hub(Controller):
    environment = "jupyter"
    interval_s = 30
    max_retry_s = 5
    inputs: object = None
    admitted: object = None
    changed_at = 0.0
    deployed_at = 0.0
    is_rolling = False
    has_answered = False

    def __init__(self) -> None:
        self.renewal = Renewal()
        # On the acting server: the summary of the certificate that it has deployed.
        self.certificate: Values = {}
        self.ports = WebPorts()

    def reconcile(self, view: View) -> None:
        settings, kubernetes = read_json(SETTINGS), view.local.get("kubernetes", {})
        if settings is None:
            if view.published.get("kubernetes", {}).get(view.me.id, {}).get("node_roles"):
                raise Waiting("the hub is being installed")
            return
        if (accounts := current_users()) is not None:
            write_accounts(accounts, settings["homes"])
        write_shares(view)
        check_settings(settings)
        live = {key: value for key, value in settings["hub"].items() if key in LIVE}
        if is_current(settings):
            live["links"] = for_pages(settings, view)
        if notice := read_text(NOTICE):
            live["notice"] = notice
        write_file(ACCOUNTS / "settings-v1.json", json.dumps(live), 0o644)
        if not is_current(settings):
            if not is_answering(settings):
                raise Waiting("the hub is starting")
            return
        settings, prefix = read_settings(), view.environment(self.environment)
        add_cluster(settings, view)
        if oidc := settings["hub"].get("oidc"):
            oidc.update(site_network())
        set_open_ports("jupyterhub", [int(settings["port"])])
        self.ports.apply(wanted_ports(settings), view.revision)
        now, users = time.monotonic(), settings["users"]
        inputs = settings | {"users": None}, prefix, kubernetes, self.renewal.successes
        if inputs != self.inputs:
            self.inputs, self.changed_at, self.deployed_at = inputs, now, 0
        # Daily by the wall clock, to renew the certificate in time.
        is_due = abs(time.time() - self.deployed_at) > DAY_S
        if not kubernetes.get("acts_for"):
            self.certificate, self.is_rolling = {}, False
        elif is_due and not is_upgrading(view):
            self.certificate = deploy(settings, prefix, self.renewal.load(settings))
            self.changed_at, self.deployed_at, self.is_rolling = now, time.time(), True
            self.admitted = users
        elif not is_due and users != self.admitted:
            admit(users)
            self.admitted = users
        answers = is_answering(settings)
        self.has_answered |= answers
        if self.is_rolling and answers:
            self.is_rolling = not self.has_rolled_out(settings)
        if answers and not self.is_rolling:
            if self.certificate:
                self.renewal.start_if_due()
            return
        is_starting = now - self.changed_at < STARTUP_S
        if is_starting and (answers or not self.has_answered):
            raise Waiting("the hub is starting")
        # A hub that restarts is an outage for its users, but no failure of the role yet.
        self.grace_s = STARTUP_S if is_starting else Controller.grace_s
        raise Failure("the hub does not answer; see: kubectl -n jupyter describe pods")

    def has_rolled_out(self, settings: Values) -> bool:
        """The old pod still answers for a moment, and a running one with its old certificate."""
        rollout = kubectl("rollout", "status", "deployment/hub", "--watch=false")
        if "successfully rolled out" not in rollout:
            return False
        if not (has_it := is_serving(settings, self.certificate["fingerprint"])):
            refresh_pod()
        return has_it

    def values(self, view: View) -> Values:
        settings = read_json(SETTINGS) or {}
        environment = view.local.get("environments", {}).get("jupyter", {})
        urls = urls_of(settings, view) if is_current(settings) else []
        health = protection(settings, environment)
        renewal = self.renewal.warnings() if self.certificate else []
        health["warnings"] = [*renewal, *health["warnings"], *self.ports.warnings][:4]
        certificate = self.certificate | self.renewal.result() | {"node": view.me.name}
        return {
            "program": PROGRAM,
            "status": ", or ".join(urls) or None,
            "urls": urls,
            "invitation_url": f"{urls[0]}/hub/invite" if urls else None,
            "other_invitation_urls": [f"{url}/hub/invite" for url in urls[1:]],
            "certificate": certificate if self.certificate and not self.is_rolling else None,
            "notebooks": capacities_by_group(view),
            "protection": health,
        }
