"""cluster-os-kubernetes.service: makes this node what the leader's plan says, and keeps it so."""

import hashlib
import json
import signal
import threading
import time
from dataclasses import asdict
from typing import Any

from . import join, operations
from .api import Api, ApiFailure, is_ready
from .chores import Chores
from .common import (
    API_PORT,
    LEADER_PLAN,
    RUN,
    STATE,
    Failure,
    Settings,
    Waiting,
    answers,
    read_json,
    read_settings,
    say,
    systemctl,
    write_file,
)
from .images import Images
from .member import LEAVING, Member, distribution_of, grant_for, keep_plan, kept_plan
from .planner import next_server
from .view import Node, Plan, View, follow_members, plan_of, read_view, refresh

BUSY_S, IDLE_S = 1, 30
# So long a failure counts as starting up, and a server that has worked as working.
PATIENCE_S, SERVING_S = 180, 15
REGISTER_S = 60
READY, FAILED, WORKING = 0, 78, 75


class Service:
    def __init__(self) -> None:
        self.member = Member.load()
        self.plan = kept_plan()
        self.view: View | None = None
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
        self.failing_since: float | None = None
        self.register_at = 0.0
        self.stamp = self.message = ""

    def run(self) -> None:
        wake = threading.Event()
        signal.signal(signal.SIGHUP, lambda *_: wake.set())
        threading.Thread(target=follow_members, args=(wake,), daemon=True).start()
        while True:
            wake.clear()
            code, message = self.attempt()
            if message != self.message:
                say(message or "ready")
            self.message = message
            is_new = write_file(RUN / "published.json", json.dumps(self.published()))
            if write_file(RUN / "ready", f"{code} {' '.join(message.split())}\n") or is_new:
                refresh()
            time.sleep(BUSY_S)
            if code == READY:
                wake.wait(IDLE_S)

    def attempt(self) -> tuple[int, str]:
        try:
            self.step()
            self.failing_since = None
            return READY, ""
        except Waiting as waiting:
            self.failing_since = None
            return WORKING, str(waiting)
        except (Failure, OSError) as error:
            self.failing_since = self.failing_since or time.monotonic()
            is_late = time.monotonic() - self.failing_since > PATIENCE_S
            # Before its first start nothing is starting up.
            if is_late or not self.member.cluster:
                return FAILED, str(error)
            is_api = isinstance(error, ApiFailure)
            return WORKING, "waiting for the API server" if is_api else str(error)

    def step(self) -> None:
        self.settings = settings = read_settings()
        self.view = view = read_view()
        self.follow(plan_of(view.leader.values.get("plan")) if view.leader else None)
        plan, member = self.plan, self.member
        is_named = plan is not None and view.me.id in plan.servers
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
        self.stamp = hashlib.sha256(version.encode()).hexdigest()[:8]
        if plan is None or plan.distribution != self.name:
            raise Waiting("waiting for the leader to choose the first server")
        if member.cluster not in ("", plan.cluster):
            self.forget()
        self.enrol(view, plan, settings)
        self.start(view, plan, settings)
        self.check(view, plan, settings)

    def follow(self, plan: Plan | None) -> None:
        if plan and (self.plan is None or plan.rank > self.plan.rank):
            keep_plan(plan)
            self.plan = plan

    def forget(self) -> None:
        if self.member.cluster:
            say("leaving the former cluster")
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
            say("no longer a server")
            self.retire()
        is_new = is_named and not member.is_server
        if not is_new and not member.is_due(me):
            return
        if is_new and not plan.founded:
            self.distribution.found(me)
        if member.is_server or (is_new and not plan.founded):
            grant = grant_for(self.distribution, me, True, False)
        else:
            others = [node for node in view.serving(plan) if node.id != me.id]
            if not others and member.identity and not is_new:
                return
            if not others:
                raise Waiting("waiting for a server")
            wish = {"cluster": plan.cluster, "server": is_new}
            grant = join.request(me, others[0], settings["secret"], wish)
        member.take(grant, me, plan, member.is_server or is_new)

    def grant(self, address: str, wish: dict[str, Any]) -> join.Grant:
        view, plan = read_view(), self.plan
        node = next((each for each in view.nodes.values() if each.ip == address), None)
        if node is None or plan is None or wish["cluster"] != self.member.cluster:
            raise Failure("it does not know this node or this cluster yet")
        as_server = wish["server"] is True
        if as_server and (node.id not in plan.servers or node.id == view.me.id):
            raise Failure("the leader has not named this node as a server")
        with self.granting:
            if as_server:
                self.distribution.keep_only(view.servers(plan))
            say(f"admitting {node.name} as a {'server' if as_server else 'worker'}")
            return grant_for(self.distribution, node, as_server, as_server)

    def start(self, view: View, plan: Plan, settings: Settings) -> None:
        me, member = view.me, self.member
        self.choose_server(view, plan)
        own = [self.stamp, settings["reserved_cpus"], settings["reserved_mb"]]
        stamp = " ".join(map(str, own))
        restart = member.stamp != stamp and self.may_restart(view, plan)
        if self.is_started and not restart:
            return
        others = [node for node in view.serving(plan) if node.id != me.id]
        self.distribution.configure(me, member.is_server, (others or [self.via or me])[0], settings)
        self.distribution.start(me, member.is_server, restart)
        self.is_started, self.register_at = True, time.monotonic() + REGISTER_S
        if restart:
            member.stamp, self.served = stamp, None
            member.save()

    def may_restart(self, view: View, plan: Plan) -> bool:
        """Servers take a new version in their order, and only while the others work."""
        if not self.member.is_server or not self.member.stamp or not self.is_serving():
            return True
        servers = view.servers(plan)
        before = servers[: servers.index(view.me)] if view.me in servers else []
        is_turn = all(node.values.get("stamp") == self.stamp for node in before)
        return is_turn and all(node.serves(plan) for node in servers)

    def choose_server(self, view: View, plan: Plan) -> None:
        """Where LOCAL_API leads: to this node's own server, or else to one that works."""
        serving = view.serving(plan)
        is_own = self.member.is_server and (self.is_serving() or not serving)
        kept = [node for node in serving if self.via and node.id == self.via.id]
        # Workers spread over the servers.
        spread = sorted(
            serving, key=lambda node: hashlib.sha256((node.id + view.me.id).encode()).digest()
        )
        known = [node for node in view.servers(plan) if node.is_up]
        via = ([view.me] * is_own + kept + spread + known + [view.me])[0]
        if self.via is None or via.ip != self.via.ip:
            is_other = write_file(STATE / "api.env", f"SERVER={via.ip}:{API_PORT}\n")
            systemctl("start", "kube-api-proxy.socket")
            if is_other:
                systemctl("try-restart", "kube-api-proxy.service")
        self.via = via

    def is_serving(self) -> bool:
        return self.served is not None and time.monotonic() - self.served < SERVING_S + IDLE_S

    def check(self, view: View, plan: Plan, settings: Settings) -> None:
        me = view.me
        if not (self.member.is_server or (self.via and answers(self.via.ip, API_PORT))):
            raise Failure(
                "no server answers; if most are gone for good: cluster-os kubernetes recover"
            )
        api = Api(me.ip if self.member.is_server or self.via is None else self.via.ip)
        is_busy = False
        if self.member.is_server:
            try:
                api.call("GET", "/readyz")
            except Failure:
                if self.served and not answers(me.ip, API_PORT) or me.id not in plan.servers:
                    self.served = None
                raise
            self.served = time.monotonic()
            self.listener = self.listener or join.Listener(
                me.ip, lambda: self.settings["secret"], self.grant
            )
            first = [node for node in view.servers(plan) if node.serves(plan) or node.id == me.id]
            if first and first[0].id == me.id:
                with self.granting:
                    is_busy = self.chores.run(api, view, plan, settings)
            if self.distribution.is_snapshot_due():
                self.distribution.snapshot()
        self.images.ensure_own(settings)
        node = api.call("GET", f"/api/v1/nodes/{me.name}")
        if node is None and time.monotonic() > self.register_at:
            # kubelet registers only at its start.
            self.member.stamp = ""
        if not is_ready(node):
            raise Failure("the node is not Ready yet: kubectl describe node " + me.name)
        self.register_at = 0
        self.images.ensure_imported(settings)
        self.judge(view, plan, settings, is_busy)

    def judge(self, view: View, plan: Plan, settings: Settings, is_busy: bool) -> None:
        if settings["distribution"] != self.name:
            raise Failure(mismatch(self.name))
        if self.member.is_server and view.me.id not in plan.servers:
            raise Waiting("leaving etcd")
        joining = [n for n in view.servers(plan) if n.is_up and not n.serves(plan)]
        if is_busy or joining or next_server(view, plan):
            raise Waiting("setting up the control plane")
        if not self.member.stamp.startswith(self.stamp):
            raise Waiting("waiting for its turn to restart")

    def published(self) -> dict[str, object]:
        member, plan, left_out = self.member, self.plan, self.settings["left_out"]
        is_leader = self.view is not None and self.view.leader == self.view.me
        leaders = plan_of(read_json(LEADER_PLAN)) if is_leader else None
        known = [each for each in (leaders, plan if member.is_server else None) if each]
        newest = max(known, key=lambda each: each.rank, default=None)
        status = f"left out: {left_out}" if left_out else ""
        if plan and self.view and not left_out:
            names = [f"{n.name}{'' if n.is_up else ' (down)'}" for n in self.view.servers(plan)]
            status = f"{self.name}, servers: {', '.join(names)}"
            status += "; k3s is not run by this project's tests" * (self.name == "k3s")
        return {
            "able": not left_out,
            "leaving": LEAVING.exists(),
            "cluster": member.cluster,
            "serving": f"{member.cluster}/{member.epoch}" if self.is_serving() else "",
            "stamp": member.stamp.partition(" ")[0],
            "node_roles": [] if left_out else ["k8s-node", *["k8s-server"] * member.is_server],
            "plan": asdict(newest) if newest else None,
            "status": status,
            **self.distribution.published(),
        }


def mismatch(founded: str) -> str:
    return f"the cluster was founded with {founded}; to change that, switch it off and purge it"
