"""Nodes that keep versions: the controller's code and the real restic, with calls for the mesh."""

import grp
import json
import os
import pwd
import shutil
from contextlib import contextmanager
from dataclasses import replace
from types import SimpleNamespace

import pytest
from cluster_os import wire
from cluster_os.system import Failure, write_file
from cluster_os.view import Node, View

from ..controller import service
from ..controller.restic import Repository
from ..controller.server import Server
from ..controller.versions import keeper, store
from .machine import HOME, OTHER, ROOT, SHARED, USER, new_disk

COURSE, TEACHERS = 5000, 5001
MIB = 2**20


class Room:
    """One node, whose disk has the files and the versions."""

    def __init__(self, machine):
        self.machine, self.patch = machine, machine.patch
        self.others = {}
        self.accounts = {USER: "nobody", OTHER: "daemon"}
        self.groups = {"physics": (COURSE, []), "physics-teachers": (TEACHERS, [])}
        self.vars = {}
        self.restart()

    def restart(self):
        self.published = {}
        self.keeper = keeper.Keeper(lambda: self.view, lambda: None)
        self.keeper.survey()
        self.server = Server(lambda: self.view, self.machine.jobs, self.keeper)
        self.values()

    @property
    def view(self):
        me = Node("1", "node1", "", values=self.published)
        return View(me, {"1": me, **self.others}, vars=self.vars, hooks=self.machine.view.hooks)

    def values(self):
        controller = service.Backups.__new__(service.Backups)
        controller.jobs, controller.keeper = self.machine.jobs, self.keeper
        self.published = controller.values(self.view)
        return controller.values(self.view)

    def add_node(self, name, state="up", **versions):
        self.others[name] = Node(name, name, "", state, {"versions": {"disk_gib": 1, **versions}})

    def set_state(self, name, state):
        self.others[name] = replace(self.others[name], state=state)

    def ask(self, ask, uid=0, family=1, **more):
        request = json.loads(json.dumps({"ask": ask, "uid": uid, **more}, default=str))
        connection = SimpleNamespace(socket=SimpleNamespace(family=family), send=lambda _: None)
        return json.loads(json.dumps(self.server._route(connection, request)))

    def make(self):
        self.ask("backup", versions=True)
        self.values()
        return self.keeper.store.versions[-1].id

    def step(self, hours=0.0):
        self.machine.pass_hours(hours)
        self.keeper.step()
        assert not self.keeper.failure
        return self.values()

    def states(self, uid=USER, **more):
        page = self.ask("page", uid, versions=True, **more)
        if "error" in page:
            raise Failure(page["error"])
        return {each["name"]: each["state"] for each in page["entries"]}


def fake_accounts(room):
    def account(uid):
        name = room.accounts.get(uid, "root")
        return pwd.struct_passwd((name, "", uid, uid, "", f"{SHARED}/home/{name}", ""))

    def groups():
        return [grp.struct_group((k, "", gid, who)) for k, (gid, who) in room.groups.items()]

    room.patch(pwd, "getpwuid", account)
    room.patch(pwd, "getpwall", lambda: [account(uid) for uid in [0, *room.accounts]])
    room.patch(grp, "getgrall", groups)
    room.patch(os, "getgrouplist", lambda n, gid: [gid, *(g[2] for g in groups() if n in g[3])])


@pytest.fixture
def room(machine, empty_repository):
    read = Repository.read

    def read_with_cheap_key(self, *words, **more):
        if words != ("init",):
            return read(self, *words, **more)
        write_file(store.LINK / "password", "secret")
        return shutil.copytree(empty_repository, store.LINK / "restic")

    @contextmanager
    def request(_view, _node, _port, message):
        yield SimpleNamespace(result=lambda _: made.ask(family=2, **message))

    new_disk(SHARED, "size=100m")
    for uid, home in [(USER, HOME), (OTHER, HOME.with_name("daemon"))]:
        home.mkdir(mode=0o700, parents=True)
        os.chown(home, uid, uid)
    (SHARED / "own").mkdir(mode=0o700)
    place = {
        "path": str(SHARED),
        "beside": f"{SHARED}/own",
        "exclude": ["own"],
        "reserve": 12 * MIB,
    }
    write_file(ROOT / "folder.json", json.dumps(place))
    machine.patch(Repository, "read", read_with_cheap_key)
    machine.patch(wire, "request", request)
    machine.patch(wire.Server, "_start", lambda _, listener: listener.close())
    machine.patch(wire.Server, "listen_on_mesh", lambda *_: None)
    made = Room(machine)
    fake_accounts(made)
    return made
