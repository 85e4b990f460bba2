"""This node's place in the cluster: what it has joined as, and its credentials."""

import json
import re
import time
from dataclasses import asdict, dataclass

from cluster_os.system import Failure, read_json, write_file
from cluster_os.view import Node

from . import pki
from .chores import user_of
from .common import KUBECONFIG, LOCAL_API, STATE
from .distribution import Distribution
from .join import Grant
from .k3s import K3s
from .plan import Plan
from .upstream import Upstream

FILE = STATE / "member.json"
LEAVING = STATE / "leaving"
# Certificates last a year. k3s renews its own at a restart in their last 90 days.
RENEW_S = 60 * 86400


@dataclass
class Member:
    cluster: str = ""
    distribution: str = ""
    epoch: int = 0
    is_server: bool = False
    # The name and address that its certificates are for, and when they were issued.
    identity: str = ""
    issued: float = 0
    # Of the programs and settings that its units were started with.
    stamp: str = ""

    @staticmethod
    def load() -> "Member":
        return Member(**(read_json(FILE) or {}))

    def save(self) -> None:
        write_file(FILE, json.dumps(asdict(self)))

    def is_due(self, me: Node) -> bool:
        return self.identity != f"{me.name} {me.ipv4}" or abs(time.time() - self.issued) > RENEW_S

    def take(self, grant: Grant, me: Node, plan: Plan, is_server: bool) -> None:
        for name, text in grant.items():
            if not re.fullmatch(r"(server/)?[a-z][a-z-]*(\.(crt|key|pem|env))?", name):
                raise Failure("a server has sent a file of an unknown kind")
            write_file(STATE / name, text)
        config = pki.kubeconfig(LOCAL_API, grant["server-ca.crt"], grant["kubectl.pem"])
        write_file(KUBECONFIG, config)
        self.cluster, self.distribution, self.epoch = plan.cluster, plan.distribution, plan.epoch
        self.is_server, self.identity, self.issued = is_server, f"{me.name} {me.ipv4}", time.time()
        self.stamp = ""
        self.save()


def grant_for(distribution: Distribution, node: Node, as_server: bool, is_new: bool) -> Grant:
    authority = distribution.client_authority
    return distribution.grant(node, as_server, is_new) | {
        "server-ca.crt": distribution.server_authority.with_suffix(".crt").read_text(),
        "kubectl.pem": pki.issue(authority, user_of(node.name), "system:masters" * as_server),
    }


def distribution_of(name: str) -> Distribution:
    return K3s() if name == "k3s" else Upstream()
