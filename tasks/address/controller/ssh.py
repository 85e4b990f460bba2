"""SSH under the cluster's name: a second sshd on each node, with a host key that all share."""

import base64
import hashlib
import struct
import textwrap
from pathlib import Path

from cluster_os.system import invocation, run, write_file

from .common import STATE

PORT = 222
UNIT = "cluster-os-name-sshd.service"
KEY = STATE / "host_key"
# Ubuntu starts its sshd at the first connection.
SOCKET_ENABLED = Path("/etc/systemd/system/sockets.target.wants/ssh.socket")
# An Ed25519 key in PKCS #8 is this, and then its 32 bytes (RFC 8410).
PKCS8 = bytes.fromhex("302e020100300506032b657004220420")


def strings(*parts: bytes) -> bytes:
    return b"".join(struct.pack("!I", len(part)) + part for part in parts)


def pem(label: str, data: bytes) -> str:
    lines = textwrap.wrap(base64.b64encode(data).decode(), 64)
    return "\n".join([f"-----BEGIN {label}-----", *lines, f"-----END {label}-----", ""])


def host_key(secret: str) -> tuple[str, str]:
    """The key that follows from the secret, in the format of OpenSSH, and its fingerprint."""
    seed = hashlib.sha256(secret.encode()).digest()
    printed = run("openssl", "pkey", "-pubout", stdin=pem("PRIVATE KEY", PKCS8 + seed))
    point = base64.b64decode(printed.splitlines()[1])[-32:]
    public = strings(b"ssh-ed25519", point)
    private = bytes(8) + public + strings(seed + point, b"")
    private += bytes(range(1, 1 + -len(private) % 8))
    head = b"openssh-key-v1\0" + strings(b"none", b"none", b"") + struct.pack("!I", 1)
    digest = base64.b64encode(hashlib.sha256(public).digest()).decode().rstrip("=")
    return pem("OPENSSH PRIVATE KEY", head + strings(public, private)), f"SHA256:{digest}"


def stop() -> None:
    if invocation(UNIT):
        run("systemctl", "stop", UNIT)


def serve(key: str) -> bool:
    """False where the machine offers no SSH. Open sessions outlive a restart."""
    is_new = write_file(KEY, key)
    if not (invocation("ssh.service") or SOCKET_ENABLED.exists()):
        return False
    if is_new or not invocation(UNIT):
        run("systemctl", "restart", UNIT)
    return True
