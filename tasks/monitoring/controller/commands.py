"""`cluster-os monitoring`, and the row of the self-test."""

import json
import math
import os
import time
from datetime import UTC, datetime
from typing import Any

from cluster_os.selftest import Request, counted
from cluster_os.system import Failure
from cluster_os.view import View, read_view

from .api import ALERTMANAGER, fetch, notifications, query, servers_of

ROLE = os.environ.get("CLUSTER_OS_ROLE", "monitoring")
WEEK_S, HOUR_S, POINTS = 7 * 86400, 3600, 168
SERIES = {
    "cpu": "cluster:cpu:ratio",
    "memory": "cluster:memory:ratio",
    "nodes": "cluster:nodes:count",
    "running": "cluster_os_jobs_running",
    "waiting": "cluster_os_jobs_waiting",
}
PATIENCE_S = 150


def averages(view: View, metric: str, start: int, step: int) -> list[float | None]:
    """Each point is the average of the step before it, or None where no server has data."""
    expression = f"avg(avg_over_time({metric}[{max(step, 60)}s]))"
    span = {"start": start + step, "end": start + POINTS * step, "step": step}
    found = {
        int(at): round(float(value), 3)
        for data in query(view, "query_range", query=expression, **span)
        for series in data["result"]
        for at, value in series["values"]
        if math.isfinite(float(value))
    }
    return [found.get(start + step * (at + 1)) for at in range(POINTS)]


def by_node(view: View, expression: str) -> dict[str, float]:
    return {
        series["metric"]["node"]: round(float(series["value"][1]), 3)
        for data in query(view, "query", query=expression)
        for series in data["result"]
        if math.isfinite(float(series["value"][1]))
    }


def history(view: View) -> dict[str, Any]:
    """Of the last week, or of as many hours as there are."""
    now = int(time.time())
    week = averages(view, SERIES["nodes"], now - WEEK_S, WEEK_S // POINTS)
    empty = next((at for at, value in enumerate(week) if value is not None), POINTS - 1)
    step = math.ceil((POINTS - empty) * HOUR_S / POINTS)
    start = now - POINTS * step
    return {
        "version": 1,
        "start": start,
        "step": step,
        "series": {name: averages(view, metric, start, step) for name, metric in SERIES.items()},
        "now": {name: by_node(view, f"node:{name}:ratio") for name in ("cpu", "memory")},
    }


def show_history(as_json: bool) -> None:
    found = history(read_view(ROLE))
    if as_json:
        return print(json.dumps(found))
    print(f"{'since ' + time.strftime('%F %R', time.localtime(found['start'])):24}AVERAGE  HIGHEST")
    labels = ["CPU use in %", "memory use in %", "nodes up", "jobs running", "jobs waiting"]
    for label, points in zip(labels, found["series"].values(), strict=True):
        if known := [e * (100 if "%" in label else 1) for e in points if e is not None]:
            print(f"{label:24}{sum(known) / len(known):7.1f}  {max(known):7.1f}")


def show_alerts(as_json: bool) -> None:
    """A pending alert has not lasted for monitoring_alert_after. The JSON has only those that fire."""
    found = query(read_view(ROLE), "alerts")[0]["alerts"]
    firing, pending = (
        [
            {
                "name": each["labels"]["alertname"],
                "since": each["activeAt"][:19] + "Z",
                "summary": each["annotations"].get("summary", "").strip(),
            }
            for each in found
            if each["state"] == state
        ]
        for state in ("firing", "pending")
    )
    lines = [
        f"{each['since']}  {each['name']}  {each['summary']}{end}"
        for alerts, end in ((firing, ""), (pending, " (pending: sent if it lasts)"))
        for each in alerts
    ]
    print(json.dumps(firing) if as_json else "\n".join(lines) or "no alert is firing")


def send_test() -> None:
    view = read_view(ROLE)
    has_webhook = view.vars.get("monitoring_webhook") or "webhook" in view.secrets
    receivers = bool(has_webhook) + bool(view.vars.get("monitoring_mail_to"))
    if not receivers:
        raise Failure("alerts have no receiver: set monitoring_mail_to or monitoring_webhook")
    node = next((each for each in servers_of(view) if each.values.get("sender")), None)
    if node is None:
        raise Failure("no monitoring server is running; see: cluster-os status")
    secret, now = view.secrets["alerts"], time.time()
    before = notifications(node, secret)
    alert = {
        # A name of its own, so that it does not wait for an earlier test.
        "labels": {"alertname": f"Test {int(now)}"},
        "annotations": {"summary": "a test by cluster-os monitoring test"},
        "endsAt": datetime.fromtimestamp(now + 60, UTC).isoformat(),
    }
    fetch(node, ALERTMANAGER, "/api/v2/alerts", [alert], secret)
    print(f"{node.name} is sending a test alert; this takes about 10 s", flush=True)
    while time.time() < now + PATIENCE_S:
        time.sleep(1)
        made, failed = notifications(node, secret)
        if failed > before[1]:
            break
        if made >= before[0] + receivers:
            return print("it was delivered")
    journal = "journalctl -u cluster-os-monitoring-alertmanager"
    raise Failure(f"it was not delivered; on {node.name}, see: {journal}")


def check_nodes(_: Request) -> str:
    """A new node is in the history after two scrapes."""
    deadline = time.monotonic() + PATIENCE_S
    while True:
        view = read_view(ROLE)
        up = {node.name for node in view.nodes.values() if node.id in view.published[ROLE]}
        up &= {node.name for node in view.nodes.values() if node.is_up}
        if not (missing := up - by_node(view, "node:cpu:ratio").keys()):
            return f"Prometheus has the CPU use of {counted(len(up), 'node')}"
        if time.monotonic() > deadline:
            raise Failure(f"Prometheus has no data of {', '.join(sorted(missing))}")
        time.sleep(2)
