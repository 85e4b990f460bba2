"""Chooses the servers. It runs on the role's leader alone, and makes one change at a time."""

import json
import secrets
import time
from dataclasses import asdict, replace

from .common import LEADER_PLAN, Failure, read_json, read_settings, say, systemctl, write_file
from .view import Node, Plan, View, plan_of, read_view

BUSY_S, IDLE_S = 1, 5


def wanted_servers(view: View) -> int:
    count = sum(node.may_serve for node in view.nodes.values())
    return 5 if count >= 7 else 3 if count >= 3 else 1


def spares(view: View, plan: Plan) -> list[Node]:
    able = [node for node in view.nodes.values() if node.is_up and node.may_serve]
    return [node for node in able if node.id not in plan.servers]


def next_server(view: View, plan: Plan) -> Node | None:
    """A server is added only while all others work."""
    servers, spare = view.servers(plan), spares(view, plan)
    if not spare or len(view.serving(plan)) < len(plan.servers):
        return None
    staying = sum(node.may_serve for node in servers)
    # Two servers stop when either dies, so the second comes only if a third can follow.
    is_even_end = staying % 2 == 1 and len(spare) < 2
    return spare[0] if staying < wanted_servers(view) and not is_even_end else None


def next_plan(view: View, plan: Plan | None, distribution: str, lost: set[str]) -> Plan | None:
    """`lost`: the nodes that have been down for too long."""
    known = [plan, *(plan_of(node.values.get("plan")) for node in view.nodes.values())]
    plan = max((each for each in known if each), key=lambda each: each.rank, default=None)
    if plan is None or is_void(view, plan, distribution, lost):
        founder = next((n for n in view.nodes.values() if n.is_up and n.may_serve), None)
        if founder is None:
            return plan
        # Past the void plan's rank, so that no node takes that one up again.
        epoch = plan.epoch + 1 if plan else 0
        return Plan(secrets.token_hex(8), distribution, 0, epoch, (founder.id,), False)
    serving = view.serving(plan)
    changed = replace(plan, serial=plan.serial + 1)
    if not plan.founded:
        return replace(changed, founded=True) if serving else plan
    if added := next_server(view, plan):
        return replace(changed, servers=(*plan.servers, added.id))
    for each in plan.servers:
        node = view.nodes.get(each)
        is_going = node is None or not node.may_serve or (each in lost and spares(view, plan))
        # etcd needs a majority for the change, and some server must be left.
        if is_going and 2 * len(serving) > len(plan.servers) and serving != [node]:
            return replace(changed, servers=tuple(one for one in plan.servers if one != each))
    return plan


def is_void(view: View, plan: Plan, distribution: str, lost: set[str]) -> bool:
    """No cluster has come of it, or all its servers have departed or were purged."""
    servers = view.servers(plan)
    if any(node.values.get("cluster") == plan.cluster for node in servers):
        return False
    if not plan.founded:
        is_able = any(node.may_serve and node.id not in lost for node in servers)
        return not is_able or plan.distribution != distribution
    # A server that this node has never heard of may only be down.
    is_known = len(servers) == len(plan.servers) or bool(view.departed)
    return is_known and all(node.is_up and node.values.get("cluster") == "" for node in servers)


def lead() -> None:
    down_since: dict[str, float] = {}
    while True:
        before = plan = plan_of(read_json(LEADER_PLAN))
        is_settled = False
        try:
            view, settings, now = read_view(), read_settings(), time.monotonic()
            down = [node.id for node in view.nodes.values() if not node.is_up]
            down_since = {each: down_since.get(each, now) for each in down}
            limit = settings["replace_after_s"]
            lost = {each for each, since in down_since.items() if now - since > limit}
            plan = next_plan(view, before, settings["distribution"], lost)
            if plan and plan != before:
                write_file(LEADER_PLAN, json.dumps(asdict(plan)))
                say(f"servers: {', '.join(node.name for node in view.servers(plan))}")
                # The service publishes it.
                systemctl("reload", "cluster-os-kubernetes.service")
            is_settled = plan is not None and len(view.serving(plan)) == len(plan.servers)
        except Failure:
            pass
        time.sleep(IDLE_S if is_settled and plan == before else BUSY_S)
