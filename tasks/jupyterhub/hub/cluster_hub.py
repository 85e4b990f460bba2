"""The start form, and the spawner that waits for a notebook in a pod or in a SLURM job."""

import asyncio
import math
import time
from collections.abc import AsyncIterator
from typing import Any

import sizes
from job_spawner import JobSpawner
from jupyterhub.handlers import BaseHandler
from jupyterhub.handlers.pages import SpawnHandler
from jupyterhub.user import User
from node import SETTINGS, ErrorPage, gate
from placement import Notebook, is_small
from places import PLACES, STARTS, Free, free_for, job_minutes_of
from pod_spawner import PodSpawner, pod_config, pod_environment
from tornado import web
from wrapspawner import WrapSpawner

# Time in the queue does not count for somebody who waits in a browser.
START_S = 300
PROGRESS = {"submitting": 5, "waiting": 20, "starting": 50}


def checked(asked: dict[str, Any]) -> dict[str, Any]:
    """Without a place, `admit` chooses one."""
    if (where := asked.get("where") or "") not in ["", *PLACES]:
        raise ErrorPage(f"A notebook runs in {' or '.join(PLACES.values())}.")
    try:
        return {"where": where, **sizes.checked(asked, SETTINGS["sizes"], SETTINGS["max_hours"])}
    except ValueError as error:
        raise ErrorPage(str(error)) from error


class ClusterSpawner(WrapSpawner):
    """Its state is the user's checked choice and account, from which the child is made again."""

    chosen: dict[str, Any] | None = None
    child_spawner: Any
    is_cancelled = False
    # An earlier hub has left it in the queue.
    is_orphan = False

    def _options_form_default(self) -> Any:
        return ClusterSpawner.form

    async def form(self) -> str:
        name = self.user.name
        free, job_minutes = await asyncio.gather(free_for(name), job_minutes_of(name))
        choices = []
        for each in SETTINGS["sizes"]:
            size = checked({"size": each["name"]})
            outlook = free.outlooks(size)
            is_allowed = not sizes.above_limit(size, [], SETTINGS["limits"])
            if is_allowed and (best := sizes.best_place(outlook, is_small(size))):
                outlook[""] = outlook[best]
                choices.append(size | {"name": each["name"], "outlook": outlook})
        template = self.user.settings["jinja2_env"].get_template("start.html")
        fields = sizes.number_fields(SETTINGS["max_hours"], job_minutes)
        values = {"places": PLACES, "free": free, "choices": choices, "fields": fields}
        return str(await template.render_async(values, idle=SETTINGS.get("idle_minutes")))

    async def options_from_form(self, form: dict[str, list[str]]) -> dict[str, Any]:
        asked: dict[str, Any] = {name: values[0] for name, values in form.items()}
        # A link such as /hub/spawn?size=Small has no hours.
        if "hours" not in asked:
            job_minutes = await job_minutes_of(self.user.name, 8)
            asked["hours"] = sizes.default_hours(SETTINGS["max_hours"], job_minutes)
        # A refusal here shows on the form itself.
        return self.admit(checked(asked), await free_for(self.user.name, 8), time.time())

    def construct_child(self) -> Any:
        if self.chosen is None or self.child_spawner is not None:
            return self.child_spawner
        options, account, name = self.chosen["options"], self.chosen["account"], self.user.name
        environment = {
            "HOME": account["home"],
            "USER": name,
            "LOGNAME": name,
            "SHELL": "/bin/bash",
            "PATH": "/usr/local/bin:/usr/bin:/bin",
            "LANG": "C.UTF-8",
            "CLUSTER_OS_IDLE_MINUTES": str(SETTINGS.get("idle_minutes", 0)),
            **({"CLUSTER_OS_MARKETPLACE": "1"} if SETTINGS.get("has_marketplace") else {}),
        }
        # The wrapper overwrites what both have, unless it is named here.
        own = {"user_options": {}, "options_form": "", "orm_spawner": self.orm_spawner}
        if options["where"] == "slurm":
            self.child_class = JobSpawner
            environment |= {
                "CPU_LIMIT": str(options["cpus"]),
                "MEM_LIMIT": str(int(options["memory"] * 2**30)),
            }
        else:
            self.child_class = PodSpawner
            own |= pod_config(
                options, account, SETTINGS.get("tmp_gib", 10), SETTINGS.get("is_live")
            )
            environment |= pod_environment(options)
        self.child_config = own | {"environment": environment}
        child = super().construct_child()
        child.options = options
        return child

    def admit(self, asked: dict[str, Any], free: Free, counts_until: float) -> dict[str, Any]:
        """Gives the options with their place."""
        STARTS.pop(self, None)
        outlooks = free.outlooks(asked)
        where = asked["where"] or sizes.best_place(outlooks, is_small(asked))
        options: dict[str, Any] = asked | {"where": where}
        if not where or outlooks[where] == "never":
            places = [where] if where else list(PLACES)
            advice = sizes.nearest(
                asked, lambda size: any(free.outlooks(size)[each] != "never" for each in places)
            )
            node = f"node of {PLACES[where]}" if where else "node"
            raise ErrorPage(f"No {node} is large enough for that.{advice}")
        others = [e for e in self.user.spawners.values() if e is not self and e.active and e.chosen]
        running = [each.chosen["options"] for each in others]
        # The self-test is no user.
        is_limited = self.handler is None or isinstance(self.handler.current_user, User)
        if is_limited and (why := sizes.above_limit(options, running, SETTINGS["limits"])):
            raise ErrorPage(why)
        STARTS[self] = Notebook(self.user.name, options), counts_until
        return options

    async def start(self) -> Any:
        self.chosen, self.child_spawner, self.port, self.is_cancelled = None, None, 0, False
        self.is_orphan, name = False, self.user.name
        account, free = await asyncio.gather(gate(ask="account", user=name), free_for(name, 20))
        options = self.admit(checked(self.user_options), free, math.inf)
        try:
            return await self.start_child(options, account)
        finally:
            self.leave_queue()

    def leave_queue(self) -> None:
        notebook, at = STARTS[self]
        # The pool itself knows a pod from now on.
        STARTS[self] = notebook, min(at, time.time() if notebook.size["where"] == "slurm" else 0)

    async def start_child(self, options: dict[str, Any], account: dict[str, Any]) -> Any:
        self.chosen = {"options": options, "account": account}
        starting = asyncio.ensure_future(self.construct_child().start())
        try:
            await self.watch(starting)
        finally:
            starting.cancel()
        return starting.result()

    async def watch(self, starting: asyncio.Future[Any]) -> None:
        deadline, is_saved = time.monotonic() + START_S, False
        while not (await asyncio.wait([starting], timeout=1))[0]:
            stage, text = self.child_spawner.stage()
            if stage == "starting":
                self.leave_queue()
            if stage == "waiting" and isinstance(self.handler, SpawnHandler):
                deadline = time.monotonic() + START_S
            if stage != "submitting" and not is_saved:
                # A hub that restarts now must know what to clean up.
                self.orm_spawner.state, is_saved = self.get_state() | {"is_orphan": True}, True
                self.db.commit()
            if self.is_cancelled and is_saved:
                raise ErrorPage("The start was cancelled.", 409)
            if time.monotonic() > deadline:
                raise ErrorPage(f"It has not started in {START_S} s. Last state: {text}", 504)

    async def cancel_start(self) -> None:
        if self.pending == "spawn":
            self.is_cancelled = True
            await asyncio.wait([self._spawn_future], timeout=30)

    async def progress(self) -> AsyncIterator[dict[str, object]]:
        shown = ""
        while self.pending:
            if self.child_spawner and (stage := self.child_spawner.stage())[1] != shown:
                shown = stage[1]
                yield {"progress": PROGRESS[stage[0]], "message": shown}
            await asyncio.sleep(0.5)

    async def poll(self) -> Any:
        if self.is_orphan:
            await self.stop(now=True)
            return 1
        return await super().poll()

    async def poll_and_notify(self) -> Any:
        """An end during the start would stop the polling before the hub listens for it."""
        return None if self.pending == "spawn" else await super().poll_and_notify()

    def get_state(self) -> dict[str, Any]:
        return {**super().get_state(), "child_conf": {}, "chosen": self.chosen}

    def load_child_class(self, state: dict[str, Any]) -> None:
        self.chosen, self.is_orphan = state.get("chosen"), state.get("is_orphan", False)

    def clear_state(self) -> None:
        super().clear_state()
        self.chosen, self.is_orphan = None, False


class CancelHandler(BaseHandler):
    """JupyterHub itself cannot stop a server that has not started yet."""

    @web.authenticated
    async def post(self) -> None:
        name = self.get_body_argument("server", "")
        if spawner := self.current_user.spawners.get(name):
            await spawner.cancel_start()
        self.redirect(f"{self.hub.base_url}home")
