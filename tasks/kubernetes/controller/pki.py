"""Certificates, made with openssl."""

import base64
import re
import secrets
import tempfile
from collections.abc import Sequence
from pathlib import Path

from cluster_os.kubernetes import kubeconfig_of
from cluster_os.system import run, write_file

KEY = ("-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
AUTHORITY_DAYS, DAYS = 36500, 365


def make_key() -> str:
    return run("openssl", "genpkey", *KEY)


def make_authority(path: Path) -> None:
    """PATH.key and PATH.crt."""
    key, certificate = path.with_suffix(".key"), path.with_suffix(".crt")
    if certificate.exists():
        return
    write_file(key, make_key())
    request = ["req", "-x509", "-new", "-key", str(key), "-subj", f"/CN=Cluster-OS {path.name}"]
    usage = ["-addext", "keyUsage=critical,digitalSignature,keyCertSign"]
    write_file(certificate, run("openssl", *request, *usage, "-days", str(AUTHORITY_DAYS)))


def issue(authority: Path, user: str, group: str = "", names: Sequence[str] = ()) -> str:
    """The certificate and its key in one text. With `names` it is also a server's."""
    kinds = [f"{'IP' if re.fullmatch('[0-9.]+', name) else 'DNS'}:{name}" for name in names]
    extensions = ["basicConstraints=critical,CA:FALSE", "keyUsage=critical,digitalSignature"]
    extensions.append(f"extendedKeyUsage=clientAuth{',serverAuth' if names else ''}")
    extensions += [f"subjectAltName={','.join(kinds)}"] if names else []
    key = make_key()
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "key").write_text(key)
        Path(folder, "extensions").write_text("\n".join(extensions))
        subject = f"{'/O=' + group if group else ''}/CN={user}"
        request = run("openssl", "req", "-new", "-key", f"{folder}/key", "-subj", subject)
        signer = ["-CA", f"{authority}.crt", "-CAkey", f"{authority}.key", "-days", str(DAYS)]
        own = ["-set_serial", str(secrets.randbits(120)), "-extfile", f"{folder}/extensions"]
        return run("openssl", "x509", "-req", *signer, *own, stdin=request) + key


def kubeconfig(server: str, authority: str, identity: str) -> str:
    """`authority`: the certificate that the API server's is checked by. `identity`: from issue()."""
    start = identity.index("-----BEGIN PRIVATE KEY")
    parts = (authority, identity[:start], identity[start:])
    ca, certificate, key = (base64.b64encode(each.encode()).decode() for each in parts)
    user = {"client-certificate-data": certificate, "client-key-data": key}
    return kubeconfig_of("cluster-os", server, ca, user)
