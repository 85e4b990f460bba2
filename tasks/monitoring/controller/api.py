"""Requests to Prometheus, the node exporter and Alertmanager."""

import base64
import http.client
import json
import re
import urllib.parse
from typing import Any

from cluster_os.system import Failure
from cluster_os.view import Node, View

PROMETHEUS, EXPORTER, ALERTMANAGER = 647, 648, 649


def fetch(node: Node, port: int, path: str, body: object = None, secret: str = "") -> str:
    headers = {"Content-Type": "application/json"}
    if secret:
        headers["Authorization"] = f"Basic {base64.b64encode(f'alerts:{secret}'.encode()).decode()}"
    connection = http.client.HTTPConnection(node.ipv4, port, timeout=15)
    try:
        text = None if body is None else json.dumps(body)
        connection.request("GET" if body is None else "POST", path, text, headers)
        answer = connection.getresponse()
        if answer.status != 200:
            raise OSError(f"HTTP status {answer.status}")
        return answer.read().decode(errors="replace")
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"port {port} of {node.name} does not answer: {error}") from error
    finally:
        connection.close()


def servers_of(view: View) -> list[Node]:
    """Those that work, the oldest first."""
    return [view.nodes[each] for each in view.servers.serving] if view.servers else []


def query(view: View, path: str, **parameters: object) -> list[Any]:
    """The results of every server that answers, as each has a history of its own."""
    results, failure = [], Failure("no monitoring server is running; see: cluster-os status")
    url = f"/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
    for node in servers_of(view):
        try:
            results.append(json.loads(fetch(node, PROMETHEUS, url))["data"])
        except Failure as error:
            failure = error
    if not results:
        raise failure
    return results


def notifications(node: Node, secret: str) -> tuple[int, int]:
    """How many requests to a receiver Alertmanager has made, and how many of them have failed."""
    text = fetch(node, ALERTMANAGER, "/metrics", secret=secret)

    def total(name: str) -> int:
        found = re.findall(rf"^alertmanager_notification_requests_{name}\S* (\S+)", text, re.M)
        return int(sum(map(float, found)))

    return total("total"), total("failed_total")
