"""The controller: applies the list of users, keeps their own passwords and keys the same on all
nodes, and redeems invitations."""

import json
import socket
import threading
import time
from contextlib import suppress
from pathlib import Path

from cluster_os import wire
from cluster_os.controller import Controller, wake
from cluster_os.days import until_midnight_s
from cluster_os.logins import CURRENT
from cluster_os.system import Failure, read_json, write_file
from cluster_os.view import Node, Values, View, known_fields

from . import access, host_trust, machine, resets, ways_in
from .accounts import Account, digest, links_report
from .class_desk import ClassDesk
from .credentials import hash_of, ssh_key_of
from .following import APPLIED, SETTINGS, Following
from .reset_links import VALID_S, is_recent, link_in, new_link, resets_report, state_of
from .reset_work import ResetWork
from .store import Store
from .survey import rows_of

PORT = 646
SOCKET = Path("/run/cluster-os-logins/root.sock")
# For every user, through ../passwd and ../commands/folder.
OWN_SOCKET = SOCKET.with_name("own.sock")
PEER_S = 5
WARN_AFTER_S = 45
# So long, whoever resets waits for the report.
REPORT_S = 30
PUBLIC_FIELDS = ("name", "uid", "groups", "email", "expires", "seat", "typed_email")


class Logins(Controller):
    view: View

    def __init__(self) -> None:
        # Never held during a request to another node.
        self.lock = threading.RLock()
        self.store = Store(machine.STATE / "credentials.json")
        self.accounts: list[Account] = []
        self.users: list[Values] = []
        self.clashes: dict[str, str] = {}
        # The digests of all invitations that this process has seen, also of replaced ones.
        self.invitations: set[str] = set()
        self.ledger = resets.Ledger(machine.STATE / "resets-v1.json")
        self.work = ResetWork(self.ledger, self.store, self.lock, self.here, lambda: self.view)
        self.desk = ClassDesk(self.store, self.lock, self.spread)
        self.following = Following(self.desk)
        self.published = ""
        self.listener = wire.PeerListener(self.listen)
        # Pairs of digests that an exchange has not made equal: the configurations differ.
        self.exchanged: set[tuple[str, str]] = set()
        self.failure, self.good_at = "", time.monotonic()

    def reconcile(self, view: View) -> None:
        self.view = view
        failures = self.following.apply(view)
        applied = read_json(APPLIED)
        if applied is None:
            return
        with self.lock:
            self.accounts = [Account(**known_fields(Account, each)) for each in applied["users"]]
            self.users, self.clashes = applied["users"], applied["clashes"]
            self.desk.users = applied.get("configured", self.users)
            self.invitations |= {each.invitation[-32:] for each in self.accounts}
        self.listener.ensure(view, needs_secret=False)
        host_trust.trust(list(view.nodes.values()))
        # First, so that a new node does not start with passwords that were replaced.
        self.exchange_all()
        self.apply()
        if not self.failure:
            self.exchange_all()
        # Accounts expire at midnight.
        self.interval_s = PEER_S if self.failure else min(60, until_midnight_s())
        if problems := [*self.clashes.values(), *failures]:
            raise Failure("; ".join(problems), is_final=True)

    def listen(self) -> None:
        server = wire.Server(lambda: self.view, self.answer)
        server.listen_on_mesh(PORT)
        server.listen_here(SOCKET, 0o600)
        own = wire.Server(lambda: self.view, self.answer_user)
        own.listen_here(OWN_SOCKET, 0o666)
        machine.watch_shadow(wake)

    def here(self) -> list[Account]:
        """While a list is applied, a name may already be another person's."""
        local = {(row[0], row[2]) for row in rows_of("passwd") if len(row) > 2}
        accounts = (each for each in self.accounts if each.name not in self.clashes)
        return [each for each in accounts if (each.name, str(each.uid)) in local]

    def apply(self) -> None:
        with self.lock:
            here = self.here()
            machine.end_sessions(here)
            machine.sync_passwords(here, self.store)
            groups = {e["name"]: [group["name"] for group in e["groups"]] for e in self.users}
            self.ledger.follow(here, groups, self.store)
            machine.write_keys(here, self.store)
            # After /etc/shadow: whoever reads of a reset can rely on the old password being gone.
            self.publish()
            self.store.prune(self.current())
        self.work.start()

    def publish(self) -> None:
        users = []
        for user, account in zip(self.users, self.accounts, strict=True):
            reset = resets.reset_in(self.store, account)
            fields = {key: user[key] for key in PUBLIC_FIELDS if key in user}
            users.append(fields | {"reset": reset and {"id": reset.id, "kind": reset.kind}})
        write_file(CURRENT, text := json.dumps(users))
        self.published = digest(text)

    def current(self) -> Values:
        records = self.store.records
        keys = [key for each in self.accounts for key in (each.key, resets.key_of(each))]
        keys += self.desk.classes().keys()
        return {key: records[key] for key in keys if key in records}

    def digest(self) -> str:
        return digest(json.dumps(self.current(), sort_keys=True))

    def merge(self, records: Values) -> None:
        with self.lock:
            before = self.store.records
            self.store.merge(records)
            if self.store.records != before:
                wake()

    def peers(self) -> list[Node]:
        others = [node for node in self.view.nodes.values() if node.id != self.view.me.id]
        return [node for node in others if node.is_up and "credentials" in node.values]

    def exchange(self, node: Node) -> None:
        if "peers" not in self.view.secrets:
            raise Failure("this node does not have the role's secret yet")
        with wire.request(self.view, node, PORT, {"ask": "exchange"}, PEER_S) as peer:
            peer.result()
            peer.send({"done": self.current()})
            self.merge(peer.result())

    def exchange_all(self) -> None:
        """With one node of each digest but this node's. The others then see the new one, and ask."""
        if not self.failure:
            self.good_at = time.monotonic()
        self.failure, own = "", self.digest()
        done: set[tuple[str, str]] = set()
        for node in self.peers():
            theirs = str(node.values["credentials"])
            try:
                if theirs != own and (theirs, own) not in self.exchanged | done:
                    self.exchange(node)
                    own = self.digest()
                done.add((theirs, own))
            except Failure as error:
                self.failure = str(error)
        self.exchanged = done

    def answer(self, connection: wire.Connection, request: Values) -> object:
        if request["ask"] == "exchange":
            connection.socket.settimeout(wire.REQUEST_S)
            connection.send({"done": "go on"})
            self.merge(connection.result())
            return self.current()
        if connection.socket.family == socket.AF_UNIX:
            if request["ask"] == "invitation":
                return self.invitee(request["token"])
            if request["ask"] == "remains":
                return self.remains(request["user"])
            if request["ask"] == "set":
                return self.set(request)
            if request["ask"] == "states":
                return {e.name: state_of(e, self.store.records.get(e.key)) for e in self.accounts}
            if request["ask"] == "reset":
                return self.reset(request["user"])
            if request["ask"] == "class":
                return self.desk.answer(request)
            if request["ask"] == "delete-key":
                return self.delete_key(request["user"])
        raise Failure("the request is not understood")

    def answer_user(self, _: wire.Connection, request: Values) -> object:
        if request.get("ask") != "folder":
            return self.end_others(request["uid"])
        is_user = any(each.uid == request["uid"] and each.is_active for each in self.here())
        return self.desk.answer_user(request["uid"] if is_user else None, request)

    def invitee(self, token: str) -> str:
        """The login name, or nothing while the link's account may still be on its way here."""
        with self.lock:
            if is_recent(token) and digest(token) not in self.invitations:
                return ""
            return self.invited(token).name

    def remains(self, name: str) -> Values:
        account = next((each for each in self.here() if each.name == name), None)
        if account is None:
            raise Failure(f"this node has no account {name}")
        is_finished = self.work.is_finished(account, REPORT_S)
        return ways_in.remains(account) | {"is_finished": is_finished}

    def invited(self, token: str) -> Account:
        for account in self.accounts:
            record = self.store.records.get(account.key)
            link = link_in(record)
            if not (link and link.matches(token)):
                if not account.is_invited_by(token):
                    continue
                if link:
                    raise Failure("Your teacher has made a newer link. Use that one.")
                if record:
                    raise Failure("This link has been used. Log in, or ask for a new link.")
            if state_of(account, record) == "expired":
                raise Failure("This link has expired. Ask for a new one.")
            return account
        raise Failure("This link is not valid. Check that it is complete, unused, and your newest.")

    def reset(self, name: str) -> Values:
        """Replaces the password by a link, and ends all else. The caller checks who asks."""
        with self.lock:
            account = next((each for each in self.accounts if each.name == name), None)
            if account is None or not account.is_active:
                raise Failure(f"The account {name} has ended. Ask the operator to extend it.")
            if state_of(account, self.store.records.get(account.key)) == "none":
                raise Failure(f"{name} has no password login. Only the operator can add one.")
            token, stored = new_link()
            self.store.set(account.key, stored, "")
            resets.begin(self.store, account, "full")
        self.spread()
        return {"token": token, "days": VALID_S // 86400}

    def set(self, request: Values) -> str:
        """By a `token`, or for a `user` whose password the caller has checked. `ends`: a reset too."""
        with self.lock:
            name = self.invited(request["token"]).name if "token" in request else request["user"]
            account = next(each for each in self.accounts if each.name == name)
            hashed, ssh_key = hash_of(request["password"], name), ssh_key_of(request["ssh_key"])
            if request.get("ends"):
                self.store.set(account.key, hashed, ssh_key or "")
                resets.begin(self.store, account, "own")
            else:
                self.store.set(account.key, hashed, ssh_key)
        self.spread()
        return account.name

    def end_others(self, uid: int) -> str:
        """The reset of a user who has just run `passwd`, once for each password."""
        with self.lock:
            machine.sync_passwords(self.here(), self.store)
            account = next((each for each in self.here() if each.uid == uid), None)
            if account is None or not resets.has_newer_password(self.store, account):
                raise Failure("the account has no new password")
            self.store.set(account.key, self.store.records[account.key].hash, "")
            resets.begin(self.store, account, "own")
        self.spread()
        return account.name

    def delete_key(self, name: str) -> str:
        with self.lock:
            for account in self.accounts:
                if account.name == name and (own := self.store.records.get(account.key)):
                    self.store.set(account.key, own.hash, "")
        self.spread()
        return name

    def spread(self) -> None:
        # The change is stored; if /etc/shadow is locked now, the next pass writes it.
        with suppress(Failure):
            self.apply()
        wake()
        # A second node has it before the user is told, if one answers.
        for node in self.peers()[:3]:
            with suppress(Failure):
                self.exchange(node)
                break

    def values(self, view: View) -> Values | None:
        if not self.listener.address:
            return None
        what = f"passwords on {view.me.name} differ from another node's: {self.failure}"
        is_stuck = self.failure and time.monotonic() - self.good_at > WARN_AFTER_S
        warnings = [{"what": what, "fix": "see: cluster-os doctor"}] if is_stuck else []
        return {
            "memory_mb": {"logins": access.all_logins_mb(read_json(SETTINGS) or {})},
            "credentials": self.digest(),
            "links": links_report(self.accounts, self.store.records),
            "resets": resets_report(self.accounts, self.store.records),
            **host_trust.published(bool(self.clashes)),
            "local_values": {"socket": str(SOCKET), "current": self.published},
            "protection": {"warnings": warnings + self.work.warnings()},
        }
