"""The hub's own certificate authority. Its name constraints limit it to the cluster."""

import secrets
import ssl
import tempfile
import time
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path

from cluster_os.system import run

DAY_S = 86400
AUTHORITY_DAYS, DAYS = 3650, 365
# Nodes come and go, and DHCP moves them, so an address stands for its network of this size.
ROOM_BITS = 24
KEY = ("-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")


def is_address(name: str) -> bool:
    try:
        IPv4Address(name)
    except ValueError:
        return False
    return True


def scope_of(name: str) -> str:
    """The constraint that permits it. That of a DNS name includes the names below it."""
    if is_address(name):
        return f"IP:{IPv4Network((name, ROOM_BITS), strict=False).with_netmask}"
    return f"DNS:{name.removeprefix('*.').lower()}"


def validity(pem: str) -> tuple[int, int]:
    """The start and the end of the first certificate, in seconds since 1970."""
    lines = run("openssl", "x509", "-noout", "-dates", stdin=pem).splitlines()
    start, end = (ssl.cert_time_to_seconds(line.partition("=")[2]) for line in lines)
    return int(start), int(end)


def sign(subject: str, extensions: list[str], days: int, by: "Authority | None") -> tuple[str, str]:
    """A new certificate and its key."""
    key = run("openssl", "genpkey", *KEY)
    with tempfile.TemporaryDirectory(dir="/dev/shm") as name:
        files = {"key": key, "ca": by.certificate + by.key if by else ""}
        files["extensions"] = "\n".join([*extensions, "subjectKeyIdentifier=hash"])
        for file, text in files.items():
            Path(name, file).write_text(text)
        request = run("openssl", "req", "-new", "-key", "key", "-subj", subject, cwd=name)
        signer = ("-CA", "ca") if by else ("-signkey", "key")
        own = ("-set_serial", str(secrets.randbits(120)), "-extfile", "extensions")
        command = ("openssl", "x509", "-req", *signer, *own, "-days", str(days))
        return run(*command, stdin=request, cwd=name), key


@dataclass(frozen=True)
class Authority:
    certificate: str
    key: str
    # Its constraints, with spaces between them.
    scopes: str

    @staticmethod
    def create(names: Collection[str]) -> "Authority":
        scopes = sorted(set(map(scope_of, names)))
        constraints = [f"permitted;{scope}" for scope in scopes]
        # A kind of name that no constraint mentions would be unlimited.
        if all(map(is_address, names)):
            constraints.append("permitted;DNS:invalid")
        if not any(map(is_address, names)):
            constraints += ["excluded;IP:0.0.0.0/0.0.0.0", "excluded;IP:::/::"]
        extensions = [
            "basicConstraints=critical,CA:TRUE,pathlen:0",
            "keyUsage=critical,keyCertSign",
            "extendedKeyUsage=serverAuth",
            f"nameConstraints=critical,{','.join(constraints)}",
        ]
        subject = f"/O=Cluster-OS/CN=Cluster-OS hub {secrets.token_hex(4)}"
        return Authority(*sign(subject, extensions, AUTHORITY_DAYS, None), " ".join(scopes))

    def permits(self, name: str) -> bool:
        return scope_of(name) in self.scopes.split()

    def suits(self, names: Iterable[str]) -> bool:
        """It must also outlast the next certificate."""
        is_lasting = validity(self.certificate)[1] - time.time() > DAYS * DAY_S
        return is_lasting and all(map(self.permits, names))

    def issue(self, names: Iterable[str]) -> str:
        """A server's certificate with its key."""
        kinds = [f"{'IP' if is_address(name) else 'DNS'}:{name}" for name in names]
        extensions = [
            "basicConstraints=critical,CA:FALSE",
            "keyUsage=critical,digitalSignature",
            "extendedKeyUsage=serverAuth",
            "authorityKeyIdentifier=keyid",
            f"subjectAltName={','.join(kinds)}",
        ]
        return "".join(sign("/CN=JupyterHub", extensions, DAYS, self))
