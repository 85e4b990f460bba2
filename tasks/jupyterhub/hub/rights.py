"""Takes away what a user has lost: at the end of the account, by a reset, or with a group or a list."""

import asyncio
import json
import time
from contextlib import suppress
from datetime import UTC
from pathlib import Path
from typing import Any
from weakref import WeakKeyDictionary, WeakValueDictionary

from aiohttp import ClientError
from browsers import REPLACED
from entrance import API_CLIENT
from jupyterhub import orm, roles
from jupyterhub.utils import new_token
from node import SETTINGS, gate, node_file
from sqlalchemy import text

# Each user's last day. The controller writes it.
LAST_DAYS = Path("/etc/accounts/last-days-v1.json")
PASSWD = LAST_DAYS.with_name("passwd")
# Our tables in the hub's database: whose logins and tokens each name has, and its latest resets.
UIDS, RESETS = "cluster_os_uids_v1", "cluster_os_resets_v1"
# More than one, since the hub may move to a node that has not received the latest.
KEPT_RESETS = 3
SWEEP_S = 5
NOTES = {
    "lost": "Your notebook was stopped because you are no longer in one of its groups. "
    "You can start it again.",
    "gained": "You are in a new group. To use it in your notebook, save your work and "
    "restart the notebook under Home.",
}

# By login name. Whoever checks or changes a password holds it, so that no reset comes in between.
LOCKS: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
# The keys of NOTES, by login name.
CHANGED_GROUPS: dict[str, str] = {}


def lock_of(name: str) -> asyncio.Lock:
    return LOCKS.setdefault(name, asyncio.Lock())


def group_note(user: Any) -> str:
    change = CHANGED_GROUPS.get(user.name, "") if user else ""
    is_over = change == "gained" and not any(each.active for each in user.spawners.values())
    return "" if is_over else NOTES.get(change, "")


def log_out(db: Any, user: Any, tokens: list[Any], is_own_change: bool = False) -> None:
    if not is_own_change:
        REPLACED.pop(user.name, None)
    user.cookie_id = new_token()
    for each in (*tokens, *user.oauth_codes):
        db.delete(each)
    db.commit()


async def remains_of(name: str) -> dict[str, Any]:
    """What a reset has left, for remains.html."""
    try:
        return dict(await gate(ask="remains", user=name))
    except RuntimeError as error:
        return {"running": [f"jobs and pods cannot be listed: {error}"], "is_finished": False}


class Sweep:
    """Runs every few seconds. Each step can be repeated, also by the next hub."""

    def __init__(self, hub: Any) -> None:
        self.hub, self.db = hub, hub.db
        self.ended: set[str] = set()
        self.stops: set[asyncio.Future[None]] = set()
        # The start of each notebook, and the list of gids with which it was last compared.
        self.compared: WeakKeyDictionary[Any, object] = WeakKeyDictionary()
        self.db.execute(
            text(f"create table if not exists {UIDS} (name text primary key, uid integer)")
        )
        self.db.execute(text(f"create table if not exists {RESETS} (name, id, at)"))
        self.db.execute(text(f"create index if not exists {RESETS}_name on {RESETS} (name)"))
        self.db.commit()

    async def __call__(self) -> None:
        days = json.loads(LAST_DAYS.read_text())
        offset_s = node_file("zone-v1.json").get("utc_offset_s", 0)
        today = time.strftime("%Y-%m-%d", time.gmtime(time.time() + offset_s))
        names = {name for (name,) in self.db.query(orm.User.name)}
        gone = {name for name in names if days.get(name, "") < today}
        self.ended &= gone
        for name in gone - self.ended:
            await self.end(name)
        await self.end_replaced()
        await self.follow_admins()
        seen = set(self.db.execute(text(f"select name, id from {RESETS}")).tuples())
        for name, reset in node_file("resets-v1.json").items():
            if name in names - gone and (name, reset["id"]) not in seen:
                with suppress(RuntimeError):
                    async with lock_of(name):
                        await self.follow_reset(name)
        self.stop_after_resets()
        await self.follow_groups()

    async def recheck(self) -> None:
        """A proxy that does not answer has no connections, or checks them soon by itself."""
        with suppress(ClientError, OSError):
            await self.hub.proxy.recheck()

    def notebooks(self) -> list[Any]:
        users = self.hub.users.values()
        return [each for user in users for each in user.spawners.values() if each.active]

    def stop(self, spawner: Any, why: str) -> None:
        """One that is still starting needs another call."""
        spawner.is_cancelled = True
        if not spawner.active or spawner.pending:
            return
        self.hub.log.info("stopping a notebook of %s: %s", spawner.user.name, why)
        spawner._stop_pending = True

        async def stop() -> None:
            try:
                await self.hub.proxy.delete_user(spawner.user, spawner.name)
                await spawner.user.stop(spawner.name)
            finally:
                spawner._stop_pending = False

        self.stops.add(task := asyncio.ensure_future(stop()))
        task.add_done_callback(self.stops.discard)

    async def end(self, name: str) -> None:
        user = self.hub.users[name]
        log_out(self.db, user.orm_user, list(user.api_tokens))
        for spawner in list(user.spawners.values()):
            self.stop(spawner, "the account has ended")
        if not any(each.active for each in user.spawners.values()):
            self.ended.add(name)
        await self.recheck()

    async def end_replaced(self) -> None:
        """A name may get a new owner between two sweeps, or while the hub is down."""
        rows = [line.split(":") for line in PASSWD.read_text().splitlines() if line]
        uids = {row[0]: int(row[2]) for row in rows}
        known = text(f"select name, uid from users left join {UIDS} using (name)")
        for name, before in self.db.execute(known).all():
            if uids.get(name, before) == before:
                continue
            if before is not None:
                await self.end(name)
            if before is None or name in self.ended:
                values = {"name": name, "uid": uids[name]}
                self.db.execute(text(f"replace into {UIDS} values (:name, :uid)"), values)
                self.db.commit()

    async def follow_admins(self) -> None:
        admins = SETTINGS["admins"]
        for user in (
            self.db.query(orm.User).filter(orm.User.name.in_(admins) | orm.User.admin).all()
        ):
            if bool(user.admin) != (user.name in admins):
                user.admin = user.name in admins
                roles.assign_default_roles(self.db, user)
                self.db.commit()
                await self.recheck()

    async def follow_reset(
        self, name: str, account: dict[str, Any] | None = None, session: str = ""
    ) -> None:
        """Ends the logins and tokens from before the latest reset, once. Hold the user's lock.

        `account`: the gate's answer. `session`: the browser whose open notebooks keep working.
        """
        reset = (account or await gate(ask="account", user=name))["reset"]
        values = {"name": name, "id": reset and reset["id"], "kept": KEPT_RESETS}
        own = f"from {RESETS} where name = :name"
        if not reset or self.db.execute(text(f"select 1 {own} and id = :id"), values).first():
            return
        # Notebooks that have started before this time are stopped.
        before = self.db.execute(text(f"select max(at) {own}"), values).scalar() or 0
        values["at"] = time.time() if reset["kind"] == "full" else before
        self.db.execute(text(f"insert into {RESETS} values (:name, :id, :at)"), values)
        newest = f"select rowid {own} order by rowid desc limit :kept"
        self.db.execute(text(f"delete {own} and rowid not in ({newest})"), values)
        if found := orm.User.find(self.db, name):
            self.end_tokens(self.hub.users[found], session)
        self.db.commit()
        self.stop_after_resets()
        await self.recheck()

    def end_tokens(self, user: Any, session: str) -> None:
        """A notebook needs its own token until it stops, but that no longer opens it."""
        # A hub that has restarted knows them only by the note that JupyterHub gives them.
        notes = {f"Server at {e.server.base_url}" for e in user.spawners.values() if e.server}
        ended = []
        for token in user.api_tokens:
            if token.note in notes:
                token.scopes = [e for e in token.scopes if e.startswith("users:activity")]
            elif token.client_id == API_CLIENT or not session or token.session_id != session:
                ended.append(token)
        log_out(self.db, user.orm_user, ended, is_own_change=bool(session))

    def stop_after_resets(self) -> None:
        query = text(f"select name, max(at) from {RESETS} group by name")
        times = dict(self.db.execute(query).tuples().all())
        for spawner in self.notebooks():
            started = spawner.orm_spawner.started
            if started and started.replace(tzinfo=UTC).timestamp() < times.get(
                spawner.user.name, 0
            ):
                self.stop(spawner, "the password was reset")

    async def follow_groups(self) -> None:
        """A process keeps the groups that it started with."""
        gids = node_file("gids-v1.json")
        for spawner in self.notebooks():
            name, chosen = spawner.user.name, spawner.chosen
            inputs = spawner.orm_spawner.started, gids.get(name)
            if not chosen or self.compared.get(spawner) == inputs:
                continue
            try:
                now = set((await gate(ask="account", user=name))["groups"])
            except RuntimeError:
                continue
            if spawner.chosen is not chosen:
                continue
            if set(chosen["account"]["groups"]) - now:
                CHANGED_GROUPS[name] = "lost"
                self.stop(spawner, "the user has left a group")
                continue
            self.compared[spawner] = inputs
            CHANGED_GROUPS[name] = "gained" if now - set(chosen["account"]["groups"]) else ""
