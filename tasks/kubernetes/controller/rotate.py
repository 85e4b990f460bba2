"""`cluster-os kubernetes rotate-keys`: new authorities for a cluster that keeps its objects.

It is a recovery from a fresh snapshot with new keys, after which every node joins again.
"""

import base64
import json
import tempfile
from pathlib import Path

from cluster_os.system import Failure, log, run
from cluster_os.view import Node, read_view

from . import operations, pki
from .common import ROLE, STATE
from .plan import stored_plan
from .upstream import Upstream, etcdctl

# Objects that hold the old authority or were signed by it. Their owners create them again.
STALE = (
    b"/kube-root-ca.crt",
    b"/configmaps/kube-system/extension-apiserver-authentication",
    b"/secrets/jupyter/hub",
    b"/secrets/jupyter/hub-authority",
    b"/secrets/jupyter/hub-acme",
)
# In protobuf: a Secret's third field, of 35 bytes.
TOKEN_TYPE = b"\x1a\x23kubernetes.io/service-account-token"
ON_K3S = (
    "k3s cannot replace its keys this way: switch the role off, run `cluster-os kubernetes purge` "
    "on every node, and switch it on again"
)


def new_keys(me: Node) -> dict[str, str]:
    """By their path in the role's state. etcd needs its certificate before the controller runs."""
    with tempfile.TemporaryDirectory(dir=STATE) as name:
        folder = Path(name)
        for authority in ("ca", "etcd", "proxy"):
            pki.make_authority(folder / authority)
        return {f"server/{each.name}": each.read_text() for each in folder.iterdir()} | {
            "server/accounts.key": run("openssl", "ec", stdin=pki.make_key()),
            "server/etcd.pem": pki.issue(
                folder / "etcd", me.name, names=[me.name, me.ipv4, "127.0.0.1"]
            ),
        }


def delete_stale() -> None:
    for kind in ("configmaps", "secrets"):
        listed = json.loads(etcdctl("get", "--prefix", f"/registry/{kind}/", "--write-out=json"))
        for each in listed.get("kvs", []):
            key, value = (base64.b64decode(each[part]) for part in ("key", "value"))
            if key.endswith(STALE) or (kind == "secrets" and TOKEN_TYPE in value):
                etcdctl("del", key.decode())


def rotate_keys() -> None:
    member, plan, view = operations.server(), stored_plan(), read_view(ROLE)
    if member.distribution == "k3s":
        raise Failure(ON_K3S)
    # A server that is cut off has outdated objects. After an interruption, none may work.
    if plan is None or (plan.serving(view) and view.me not in plan.serving(view)):
        raise Failure("this server does not work now; run it on another")
    operations.restore(Upstream().snapshot(), new_keys(view.me), member, plan, view, delete_stale)
    log("the keys are replaced; the nodes now join again: cluster-os status --wait")
