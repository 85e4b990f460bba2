"""Chooses the hub's certificate: one by ACME, the site's own, or one of the hub's authority."""

import functools
import json
import re
import ssl
import tempfile
import time
from dataclasses import asdict
from typing import Any

from cluster_os.system import Failure, run

from .authority import DAY_S, Authority, is_address, validity
from .stored import Secret

RENEW_S = 180 * DAY_S
# The keys of the Secret hub that the running hub follows. `authority.crt` is what the login page
# offers, and `retired` is when the authority of Kubernetes was last offered in its place.
FOLLOWED = {"tls.pem", "names", "issued", "authority.crt", "retired", "challenge"}


def names_of(settings: dict[str, Any]) -> set[str]:
    names = map(str, settings["names"])
    return {name for name in names if re.fullmatch(r"[A-Za-z0-9*][\w.-]*", name)}


def authority_for(names: set[str], addresses: set[str]) -> Authority:
    """People have installed it, so a node in another network is no reason for a new one."""
    secret = Secret("hub-authority")
    stored = [Authority(**each) for each in json.loads(secret.data.get("authorities", "[]"))]
    suitable = next((each for each in stored if each.suits(names)), None)
    authority = suitable or Authority.create(names | addresses)
    # The one before it returns if a slip in the name is corrected.
    kept = [authority, *(each for each in stored if each != authority)][:2]
    secret.write({"version": "1", "authorities": json.dumps(list(map(asdict, kept)))})
    return authority


def own_certificate(settings: dict[str, Any], stored: dict[str, str]) -> dict[str, str]:
    names, addresses = names_of(settings), set(filter(is_address, settings["addresses"]))
    authority = authority_for(names, addresses)
    every = sorted(names | set(filter(authority.permits, addresses)))
    wanted = {"names": " ".join(every), "authority.crt": authority.certificate}
    is_fresh = abs(time.time() - int(stored.get("issued", 0))) < RENEW_S
    if is_fresh and wanted.items() <= stored.items():
        return {}
    return wanted | {"tls.pem": authority.issue(every), "issued": str(int(time.time()))}


def certificate(settings: dict[str, Any], stored: dict[str, str], by_acme: str) -> dict[str, str]:
    """The changes to the Secret hub, which has `stored`."""
    is_upgrade = "tls.pem" in stored and "authority.crt" not in stored
    retired = {"retired": str(int(time.time()))} if is_upgrade else {}
    if by_acme or settings["certificate"]:
        pem = by_acme or f"{settings['certificate']}\n{settings['key']}\n"
        return retired | {"tls.pem": pem, "names": "", "issued": "0", "authority.crt": ""}
    return retired | own_certificate(settings, stored)


def fingerprint(pem: str) -> str:
    """Of the first certificate."""
    printed = run("openssl", "x509", "-noout", "-fingerprint", "-sha256", stdin=pem)
    return printed.partition("=")[2].strip()


def summary(data: dict[str, str], by_acme: str) -> dict[str, Any]:
    """Of the Secret hub, for `cluster-os certificate show`."""
    authority = data["authority.crt"]
    return {
        "kind": "own" if authority else "acme" if by_acme else "site",
        "ends": validity(data["tls.pem"])[1],
        "fingerprint": fingerprint(data["tls.pem"]),
        "authority": authority and fingerprint(authority),
    }


@functools.cache
def has_name(certificate: str, name: str) -> bool:
    try:
        return "NOT" not in run("openssl", "x509", "-noout", "-checkhost", name, stdin=certificate)
    except Failure:
        return False


def load_certificate(pem: str) -> None:
    with tempfile.NamedTemporaryFile("w", dir="/dev/shm") as file:
        file.write(pem)
        file.flush()
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(file.name, password="")


@functools.cache
def expires_soon(certificate: str, day: int) -> bool:
    """`day` ends the cached answer."""
    try:
        run("openssl", "x509", "-noout", "-checkend", str(30 * DAY_S), stdin=certificate)
    except Failure:
        return True
    return False
