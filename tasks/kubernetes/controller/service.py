"""The controller: makes this node the server or worker that the plan names."""

import fcntl
import hashlib
import threading
import time
from dataclasses import asdict
from typing import Any

from cluster_os.controller import Controller
from cluster_os.holders import KEPT
from cluster_os.kubernetes import ApiFailure
from cluster_os.system import Failure, Waiting, log, write_file
from cluster_os.view import Node, Values, View, read_view

from . import join, operations, pki, share
from .api import CREDENTIALS, Api, is_ready, refusals_of
from .chores import Chores
from .common import (
    API_PORT,
    KUBECONFIG,
    LOCAL_PORT,
    RECOVERY_LOCK,
    ROLE,
    STATE,
    Settings,
    answers,
    read_settings,
    systemctl,
)
from .images import Images
from .limits import kept_mb, pods_mb
from .member import LEAVING, Member, distribution_of, grant_for
from .node_names import write_node_names
from .plan import Plan, current_plan, is_safe, is_usable, stored_plan, with_usable_nodes
from .resize import would_end_pods

STARTUP_GRACE_S = 180
# A server counts as working for this long after its last good health check.
SERVING_S = 45
REGISTER_S = 60
# More time for that while the distribution is still starting.
SLOW_START_S = 900


class Service(Controller):
    environment = "kubernetes"
    interval_s = 30
    max_retry_s = 2

    def __init__(self) -> None:
        with RECOVERY_LOCK.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
        self.member = Member.load()
        self.plan = stored_plan()
        self.settings = read_settings()
        self.name = self.member.distribution or self.settings["distribution"]
        self.distribution = distribution_of(self.name)
        self.images = Images(self.distribution.ctr)
        self.chores = Chores(self.distribution)
        self.listener: join.Listener | None = None
        self.granting = threading.Lock()
        self.via: Node | None = None
        self.is_started = False
        self.served: float | None = None
        self.register_at = 0.0
        # Of the programs and settings that the units should run with.
        self.stamp = ""
        # The node keeps its size until its pods fit the new one.
        self.is_resizing = False
        # The id of the proposed change, once this node has accepted it.
        self.accepted = ""
        self.snapshot_failure = ""
        # Why this node takes no new pods although it is Ready.
        self.refusals: list[Values] = []

    def reconcile(self, view: View) -> None:
        self.grace_s = STARTUP_GRACE_S if self.member.cluster else 0
        try:
            self.step(with_usable_nodes(view))
        except ApiFailure:
            if self.is_overdue():
                raise
            raise Failure("waiting for the API server") from None

    def step(self, view: View) -> None:
        self.accepted, self.refusals = "", []
        write_node_names(view)
        self.settings = settings = read_settings()
        self.plan = current_plan(view, self.plan, settings["distribution"])
        if self.plan:
            self.plan.save()
        plan, member = self.plan, self.member
        is_named = plan is not None and view.me.id in plan.servers
        if must_keep := share.must_keep(settings, is_named):
            write_file(KEPT, "")
        if settings["left_out"] and not is_named:
            if member.cluster:
                self.forget()
            return
        wanted = plan.distribution if plan and plan.founded else settings["distribution"]
        if wanted != self.name:
            if wanted != settings["distribution"]:
                raise Failure(mismatch(wanted))
            self.forget()
            # The unit starts it again, for the other distribution.
            raise SystemExit(f"changing to {wanted}")
        version = self.distribution.install(view, settings)
        version += " mutating" * settings.get("mutating", False)
        digest = hashlib.sha256(version.encode()).hexdigest()[:8]
        self.stamp = f"{digest} {settings['reserved_cpus']} {settings['reserved_mb']}"
        self.is_resizing = self.must_keep_size(view.me, digest)
        if self.is_resizing:
            self.stamp = member.stamp
        if plan is None or plan.distribution != self.name:
            raise Waiting("waiting for the choice of the first server")
        if member.cluster not in ("", plan.cluster):
            self.forget()
        self.enrol(view, plan, settings)
        self.grace_s = STARTUP_GRACE_S
        self.start(view, plan, settings)
        self.check(view, plan, settings)
        if not must_keep:
            share.lend_when_empty(Api((self.via or view.me).ipv4), view.me.name)

    def must_keep_size(self, me: Node, digest: str) -> bool:
        """Whether only the size has changed, and the node's pods do not fit the new one."""
        if self.stamp == self.member.stamp or not self.member.stamp.startswith(digest):
            return False
        size = self.settings["reserved_cpus"], pods_mb(self.settings, self.member.is_server)
        try:
            return would_end_pods(Api((self.via or me).ipv4), me.name, *size)
        except ApiFailure:
            return True

    def forget(self) -> None:
        if self.member.cluster:
            log("leaving the former cluster")
            self.retire()
            operations.stop()
            for name in (
                "kubectl.conf",
                "kubectl.pem",
                "kubelet.conf",
                "kubelet.pem",
                "agent-token",
            ):
                (STATE / name).unlink(missing_ok=True)
        self.member, self.via, self.is_started = Member(), None, False
        self.member.save()

    def retire(self) -> None:
        self.distribution.retire()
        if self.listener:
            self.listener.close()
        self.listener, self.served, self.is_started = None, None, False
        self.member.is_server, self.member.identity = False, ""
        self.member.save()

    def enrol(self, view: View, plan: Plan, settings: Settings) -> None:
        me, member = view.me, self.member
        is_named = me.id in plan.servers
        # A server that is no longer named votes until etcd has let it go.
        if member.is_server and (member.epoch != plan.epoch or not (is_named or self.is_serving())):
            log("no longer a server")
            self.retire()
        is_new = is_named and not member.is_server
        if not is_new and not member.is_due(me):
            return
        if is_new and not plan.founded:
            self.distribution.found(me)
        if member.is_server or (is_new and not plan.founded):
            grant = grant_for(self.distribution, me, True, False)
        else:
            others = [node for node in plan.serving(view) if node.id != me.id]
            if not others and member.identity and not is_new:
                return
            if not others:
                raise Waiting("waiting for a server")
            query = {"cluster": plan.cluster, "server": is_new, "fresh": not member.cluster}
            grant = join.request(me, others[0], settings["secret"], query)
        member.take(grant, me, plan, member.is_server or is_new)

    def grant(self, address: str, query: dict[str, Any]) -> join.Grant:
        view, plan = with_usable_nodes(read_view(ROLE)), self.plan
        node = next((each for each in view.nodes.values() if each.ipv4 == address), None)
        if node is None or plan is None or query["cluster"] != self.member.cluster:
            raise Failure("it does not know this node or this cluster yet")
        as_server = query["server"] is True
        if as_server and (node.id not in plan.servers or node.id == view.me.id):
            raise Failure("this node is not in the server set yet")
        with self.granting:
            if query.get("fresh") is True and self.distribution.refuses_known_names:
                Api(view.me.ipv4).call("DELETE", f"/api/v1/nodes/{node.name}")
            if as_server:
                self.distribution.keep_only(plan.nodes(view))
            log(f"admitting {node.name} as a {'server' if as_server else 'worker'}")
            return grant_for(self.distribution, node, as_server, as_server)

    def start(self, view: View, plan: Plan, settings: Settings) -> None:
        me, member = view.me, self.member
        self.choose_server(view, plan)
        restart = member.stamp != self.stamp and self.may_restart(view)
        if self.is_started and not restart:
            return
        self.distribution.configure(me, member.is_server, plan.other_server(view) or me, settings)
        self.distribution.start(me, member.is_server, restart)
        self.is_started, self.register_at = True, time.monotonic() + REGISTER_S
        if restart:
            member.stamp, self.served = self.stamp, None
            member.save()

    def may_restart(self, view: View) -> bool:
        """A working server waits for its turn."""
        if not self.member.is_server or not self.member.stamp or not self.is_serving():
            return True
        return view.servers is not None and view.servers.restarting == view.me.id

    def choose_server(self, view: View, plan: Plan) -> None:
        """Where LOCAL_API leads: to this node's own server, or else to one that works."""
        serving = plan.serving(view)
        is_own = self.member.is_server and (self.is_serving() or not serving)
        kept = [node for node in serving if self.via and node.id == self.via.id]
        # Workers spread over the servers.
        spread = sorted(
            serving, key=lambda node: hashlib.sha256((node.id + view.me.id).encode()).digest()
        )
        known = [node for node in plan.nodes(view) if node.is_up]
        via = ([view.me] * is_own + kept + spread + known + [view.me])[0]
        if self.via is None or via.ipv4 != self.via.ipv4:
            is_other = write_file(STATE / "api.env", f"SERVER={via.ipv4}:{API_PORT}\n")
            systemctl("start", "kube-api-proxy.socket")
            if is_other:
                systemctl("try-restart", "kube-api-proxy.service")
        self.via = via

    def is_serving(self) -> bool:
        return self.served is not None and time.monotonic() - self.served < SERVING_S

    def check(self, view: View, plan: Plan, settings: Settings) -> None:
        me = view.me
        if not (self.member.is_server or (self.via and answers(self.via.ipv4, API_PORT))):
            raise Failure(
                "no server answers; if most are gone for good: cluster-os kubernetes recover"
            )
        api = Api(me.ipv4 if self.member.is_server or self.via is None else self.via.ipv4)
        is_busy = False
        if self.member.is_server:
            try:
                api.call("GET", "/readyz")
            except Failure:
                if self.served and not answers(me.ipv4, API_PORT) or me.id not in plan.servers:
                    self.served = None
                raise
            self.served = time.monotonic()
            self.listener = self.listener or join.Listener(
                me.ipv4, lambda: self.settings["secret"], self.grant
            )
            if (servers := view.servers) and servers.actor == me.id:
                with self.granting:
                    is_busy = self.chores.run(api, view, plan, settings)
                # etcd has now followed the last change.
                self.accepted = servers.change.id if servers.change and is_safe(servers) else ""
            self.snapshot()
        self.images.ensure_own(settings)
        node = api.call("GET", f"/api/v1/nodes/{me.name}")
        if node is None and self.is_registration_overdue():
            # kubelet registers only at its start.
            self.member.stamp = ""
        if not is_ready(node):
            raise Failure("the node is not Ready yet: kubectl describe node " + me.name)
        self.register_at, self.refusals = 0, refusals_of(node)
        self.images.ensure_imported(settings)
        self.check_converged(view, plan, settings, is_busy)

    def is_registration_overdue(self) -> bool:
        late_s = time.monotonic() - self.register_at
        return late_s > 0 and (late_s > SLOW_START_S or not self.distribution.is_starting())

    def snapshot(self) -> None:
        try:
            if self.distribution.is_snapshot_due():
                self.distribution.snapshot()
            self.snapshot_failure = ""
        except (Failure, OSError) as error:
            self.snapshot_failure = self.snapshot_failure or str(error)

    def protection(self, name: str) -> Values:
        problems: list[str] = []
        if self.snapshot_failure:
            problems.append(f"etcd's snapshot has failed: {self.snapshot_failure}")
        if self.member.issued and time.time() - self.member.issued > (pki.DAYS - 30) * 86400:
            problems.append("its certificates were not renewed, and have under 30 days left")
        fix = "it is retried; for the cause, see there: journalctl -u cluster-os-kubernetes"
        taken = int(self.distribution.last_snapshot()) if self.member.is_server else 0
        return {
            "warnings": [{"what": f"{name}: {each}", "fix": fix} for each in problems]
            + self.refusals,
            "last_good": {"snapshot": taken} if taken else {},
        }

    def check_converged(self, view: View, plan: Plan, settings: Settings, is_busy: bool) -> None:
        if settings["distribution"] != self.name:
            raise Failure(mismatch(self.name))
        if self.member.is_server and view.me.id not in plan.servers:
            raise Waiting("leaving etcd")
        joining = [n for n in plan.nodes(view) if n.is_up and n not in plan.serving(view)]
        change = view.servers and view.servers.change
        if joining and plan.founded:
            raise Waiting(f"waiting for the API server of {', '.join(n.name for n in joining)}")
        if is_busy or not plan.founded or (change and change.kind == "join"):
            raise Waiting("setting up the control plane")
        if self.member.stamp.split()[:1] != self.stamp.split()[:1]:
            raise Waiting("waiting for its turn to restart")

    def values(self, view: View) -> Values:
        member, plan, left_out = self.member, self.plan, self.settings["left_out"]
        status = f"left out: {left_out}" if left_out else ""
        if plan and not left_out:
            names = [f"{n.name}{'' if n.is_up else ' (down)'}" for n in plan.nodes(view)]
            status = f"{self.name}, servers: {', '.join(names)}"
            status += "; k3s is not run by this project's tests" * (self.name == "k3s")
            status += f"; {view.me.name} takes its new size once its pods fit" * self.is_resizing
        serving = f"{member.cluster}/{member.epoch}" if self.is_serving() else ""
        is_actor = view.servers is not None and view.servers.actor == view.me.id
        return {
            "server": {
                "eligible": not left_out and not LEAVING.exists() and is_usable(view.me),
                "data": member.cluster,
                "serving": serving,
                "restart": self.stamp not in ("", member.stamp),
                "done": self.accepted,
                "adopt": plan and plan.as_server_set(),
            },
            "local_values": {
                "acts_for": serving if is_actor else "",
                "api": {"address": "127.0.0.1", "port": LOCAL_PORT, **CREDENTIALS}
                if member.cluster
                else None,
                "kubeconfig": str(KUBECONFIG),
                "ctr": self.distribution.ctr,
            },
            "memory_mb": {"pods": kept_mb(self.settings, member.is_server) * KEPT.exists()},
            "share": share.published(self.settings, member.is_server),
            # For the other nodes: plan.py and operations.py.
            "able": not left_out,
            "leaving": LEAVING.exists(),
            "serving": serving,
            "plan": asdict(plan) if plan and member.is_server else None,
            "node_roles": [] if left_out else ["k8s-node", *["k8s-server"] * member.is_server],
            "status": status,
            "protection": self.protection(view.me.name),
            **self.distribution.published(),
        }


def mismatch(founded: str) -> str:
    return (
        f"the cluster was founded with {founded}: set kubernetes_distribution to that, "
        "or to change it, switch the role off and purge it"
    )
