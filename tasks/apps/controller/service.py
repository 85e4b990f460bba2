"""The controller. Each node offers its ports and makes its own volumes; the acting server of
Kubernetes does the rest."""

import json
import re
import threading
import time
from pathlib import Path

from cluster_os.address import set_open_ports
from cluster_os.controller import Controller, wake
from cluster_os.kubernetes import Client
from cluster_os.system import Failure, Waiting, link, write_file
from cluster_os.view import Node, Values, View

from . import balancers, configuration, manifests, ownership, user_images, volumes
from .common import API_FILE, FAILURES, NAMESPACE, PROGRAMS, STATE, Object
from .namespaces import Namespaces, User

SERVICES = "/api/v1/services"
APPLY_S = 3600


class Apps(Controller):
    environment = "apps"
    # Kubernetes may still be restarting its API servers, or starting the ingress.
    grace_s = 600
    max_retry_s = 5

    def __init__(self) -> None:
        self.namespaces = Namespaces()
        self.images = user_images.Images(wake)
        self.watches: dict[str, threading.Thread] = {}
        self.applied: tuple[object, float] = (None, 0.0)
        self.published: Values = {}
        self.deleted_local = volumes.Deleted(volumes.FOLDERS["local"], "NODE: deleted volumes")
        self.deleted_shared = volumes.Deleted(volumes.FOLDERS["shared"], "deleted shared volumes")
        self.warnings: list[Values] = []

    def reconcile(self, view: View) -> None:
        FAILURES.clear()
        settings, kubernetes = configuration.current(view), view.local.get("kubernetes", {})
        # First, because a full disk can stop Kubernetes.
        self.warnings = (
            self.deleted_local.expire(settings["deleted_volume_days"]) if settings else []
        )
        if not settings:
            raise Waiting("waiting for the users")
        configuration.store(settings)
        prefix = view.environment(self.environment)
        link(PROGRAMS, Path(prefix))
        if view.published["kubernetes"].get(view.me.id, {}).get("node_roles") == []:
            return
        if not kubernetes.get("api"):
            raise Waiting("waiting for Kubernetes")
        write_file(API_FILE, json.dumps(kubernetes["api"]))
        link(STATE / "root.conf", Path(kubernetes["kubeconfig"]))
        api = Client(**kubernetes["api"])
        services = self.listed(api, SERVICES)
        set_open_ports("apps", balancers.trusted_ports(services))
        is_acting = bool(kubernetes.get("acts_for")) and not view.paused
        if is_acting:
            ingresses = self.listed(api, "/apis/networking.k8s.io/v1/ingresses")
            groups = manifests.groups_policy(api.items("/api/v1/nodes"))
            self.apply(manifests.render(services, ingresses, prefix, groups), kubernetes)
        found = volumes.ours(self.listed(api, volumes.VOLUMES))
        wanted = balancers.balancers_in(services)
        self.published = {
            "address": settings["address"],
            "ports": balancers.probe_ports(wanted, settings["address"]),
            "released": volumes.sync_local(found, view.me.id),
        }
        ownership.sync(api, found, view.me.id)
        if is_acting:
            self.act(api, view, settings, wanted, found)
        else:
            # Another server may change them meanwhile.
            self.namespaces = Namespaces()
        users = [User(**each) for each in settings["users"]]
        requests = user_images.requests_in(
            self.listed(api, user_images.REQUESTS) if users else [], users
        )
        self.images.sync(requests, kubernetes["ctr"], view.me.name)
        self.interval_s = 10 if FAILURES else 60
        check_ingress(api)

    def listed(self, api: Client, path: str) -> list[Object]:
        self.watch(api, path)
        return api.items(path)

    def watch(self, api: Client, path: str) -> None:
        """A change starts a pass, and so does the end of the watch, which that pass renews."""

        def follow() -> None:
            api.watch(path, wake)
            del self.watches[path]
            wake()

        if path not in self.watches:
            self.watches[path] = threading.Thread(target=follow, daemon=True)
            self.watches[path].start()

    def apply(self, text: str, kubernetes: Values) -> None:
        inputs = (text, kubernetes["acts_for"])
        if inputs != self.applied[0] or time.monotonic() - self.applied[1] > APPLY_S:
            manifests.apply(text, kubernetes["kubeconfig"])
            self.applied = (inputs, time.monotonic())

    def act(
        self, api: Client, view: View, settings: Object, wanted: list[Object], found: list[Object]
    ) -> None:
        nodes = list(view.nodes.values())
        offers = [offer for node in nodes if node.is_up and (offer := offer_of(node))]
        balancers.assign(api, wanted, offers, settings["lan_address"])
        self.watch(api, "/api/v1/persistentvolumeclaims")
        volumes.provision(api, found, {node.name: node.id for node in nodes})
        lists = {node.id: node.values.get("released") for node in nodes}
        volumes.reclaim(api, found, {k: v if isinstance(v, list) else [] for k, v in lists.items()})
        self.warnings += self.deleted_shared.expire(settings["deleted_volume_days"])
        users = [User(**each) for each in settings["users"]]
        if users:
            volumes.require_shared()
            ownership.sync(api, found)
            write_file(user_images.RESULTS / "nodes", "".join(f"{e.name}\n" for e in offers), 0o644)
        if self.namespaces.sync(api, users, settings["quota"]):
            raise Waiting("setting up the users' namespaces")

    def values(self, view: View) -> Values:
        protection = {"protection": {"warnings": self.warnings}} if self.warnings else {}
        return {**self.published, **protection, "status": "; ".join(FAILURES[:2])[:400]}


def offer_of(node: Node) -> balancers.Offer | None:
    address, ports = node.values.get("address"), node.values.get("ports")
    if isinstance(ports, dict) and re.fullmatch(r"\d{1,3}(\.\d{1,3}){3}", str(address)):
        return balancers.Offer(node.name, str(address), ports)
    return None


def check_ingress(api: Client) -> None:
    """Any node's Traefik will do: that of a node in maintenance is evicted."""
    found = api.call("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/daemonsets/traefik") or {}
    if not found.get("status", {}).get("numberReady"):
        raise Failure(f"the ingress is not running yet: kubectl -n {NAMESPACE} describe pods")
