"""run_cell.py USER WHERE CODE [--keep]: runs a cell in the user's server `selftest`, and prints its output.

For `cluster-os selftest`, as root on a node, with the Python of the hub's environment.
"""

import asyncio
import json
import re
import sys
import time
import uuid
from pathlib import Path
from typing import Any

from jupyterhub.utils import subdomain_hook_idna
from tornado.httpclient import AsyncHTTPClient, HTTPClientError, HTTPRequest
from tornado.websocket import websocket_connect

SETTINGS = json.loads(Path("/var/lib/cluster-os-jupyterhub/settings.json").read_text())
# This node's own port, so the certificate need not be checked.
BASE = f"{SETTINGS['mesh_address']}:{SETTINGS['port']}"
# The hub's two limits for a start.
LIMIT_S = 900


def request(url: str, method: str = "GET", body: object = None) -> HTTPRequest:
    headers = {"Authorization": f"token {SETTINGS['token']}"}
    if SETTINGS["hub"].get("domain_url") and (
        user := re.findall(r"^\w+://[^/]+/user/([^/]+)", url)
    ):
        headers["Host"] = subdomain_hook_idna(user[0], SETTINGS["domain"], "user")
    text = None if body is None else json.dumps(body)
    return HTTPRequest(
        url,
        method,
        headers,
        text,
        validate_cert=False,
        request_timeout=LIMIT_S,
        allow_nonstandard_methods=True,
    )


async def call(method: str, path: str, body: object = None) -> Any:
    answer = await AsyncHTTPClient().fetch(request(f"https://{BASE}{path}", method, body))
    return json.loads(answer.body or "null")


async def server_of(user: str) -> Any:
    return (await call("GET", f"/hub/api/users/{user}"))["servers"].get("selftest")


async def start(user: str, where: str) -> None:
    try:
        await call("POST", f"/hub/api/users/{user}", {})
    except HTTPClientError as error:
        if error.code != 409:
            raise
    if not await server_of(user):
        options = {"where": where, "cpus": 1, "memory": 1, "hours": 0.5}
        await call("POST", f"/hub/api/users/{user}/servers/selftest", options)
    while server := await server_of(user):
        if server["ready"]:
            return
        await asyncio.sleep(0.25)
    sys.exit("the notebook server did not start: kubectl -n jupyter logs deployment/hub")


async def execute(user: str, code: str) -> None:
    api = f"/user/{user}/selftest/api/kernels"
    kernel = (await call("GET", api) or [await call("POST", api, {"name": "python3"})])[0]["id"]
    channel = await websocket_connect(request(f"wss://{BASE}{api}/{kernel}/channels"))
    name = uuid.uuid4().hex
    header = {"msg_id": name, "msg_type": "execute_request", "session": name, "version": "5.3"}
    parts = {"header": header, "parent_header": {}, "metadata": {}, "channel": "shell"}
    await channel.write_message(json.dumps(parts | {"content": {"code": code, "silent": False}}))
    while text := await channel.read_message():
        message = json.loads(text)
        kind, content = message["msg_type"], message["content"]
        if kind == "status" and content["execution_state"] in ("restarting", "dead"):
            sys.exit("the kernel has died")
        if message["parent_header"].get("msg_id") != name:
            continue
        if kind == "error":
            sys.exit(f"{content['ename']}: {content['evalue']}")
        if kind == "stream":
            print(content["text"], end="")
        if kind == "status" and content["execution_state"] == "idle":
            return
    sys.exit("the kernel's connection has ended")


async def main(user: str, where: str, code: str, keep: str = "") -> None:
    try:
        began = time.monotonic()
        await asyncio.wait_for(start(user, where), LIMIT_S)
        print(f"{time.monotonic() - began:.2f}", file=sys.stderr)
        await asyncio.wait_for(execute(user, code), LIMIT_S)
    finally:
        if not keep and await server_of(user):
            await call("DELETE", f"/hub/api/users/{user}/servers/selftest", {"remove": True})
            while await server_of(user):
                await asyncio.sleep(0.25)


try:
    asyncio.run(main(*sys.argv[1:]))
except HTTPClientError as failure:
    sys.exit(
        f"the hub answers {failure}: {failure.response.body[:200]!r}"
        if failure.response
        else str(failure)
    )
