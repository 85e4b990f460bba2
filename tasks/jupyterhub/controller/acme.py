"""Gets and renews the hub's certificate with certbot. The Secret hub-acme keeps it, and the account."""

import hashlib
import json
import os
import re
import shlex
import subprocess
import tempfile
import threading
import time
import urllib.request
from contextlib import suppress
from pathlib import Path

from cluster_os import site_proxy
from cluster_os.controller import wake
from cluster_os.system import Failure, log, read_text
from cluster_os.view import Values

from .authority import validity
from .deploy import HERE
from .health import HUB_API
from .stored import Secret, refresh_pod

SECRET = "hub-acme"
# Let's Encrypt allows five failures in an hour.
RETRIES_S = (60, 300, 900, 3600)
CERTBOT_S, CHALLENGE_S = 600, 180
LOST_ACCOUNT = r"(?i)account.*(not found|not exist|deactivated|revoked)"
SYSTEM_AUTHORITIES = Path("/etc/ssl/certs/ca-certificates.crt")


def order_of(settings: Values) -> Values:
    """All that certbot needs. Empty without ACME."""
    if not settings["acme"]:
        return {}
    domain = [settings["domain"], f"*.{settings['domain']}"] if settings["domain"] else []
    names = domain or [settings["name"]]
    secrets = {"credentials": settings["acme_dns"], "account": settings["acme_account"]}
    return {**settings["acme"], **secrets, "names": names}


def label_of(order: Values) -> dict[str, str]:
    """Stored with a certificate. A change of it asks for a new one."""
    request = order.get("request") or ""
    return {"names": " ".join(order["names"]), "server": order["server"], "request": request}


def is_due(lifetime: tuple[int, int], now: float) -> bool:
    """At half of its life, which leaves weeks to repair a fault, or to be switched off."""
    return now > sum(lifetime) / 2


def reason_of(output: str) -> str:
    """certbot ends with general advice, and has the cause before it."""
    if detail := re.search(r"(?m)^ *Detail: (.*)", output):
        return detail[1]
    lines = [line for line in output.splitlines() if line.strip()]
    causes = [line for line in lines if not line.startswith(("Ask for help", "Saving debug"))]
    return causes[-1].strip() if causes else "certbot has failed"


def arguments(order: Values, folder: Path) -> list[str]:
    """The secrets are in the files `account` and `credentials`."""
    words = ["certbot", "certonly", "--non-interactive", "--agree-tos", "--no-eff-email"]
    words += [f"--server={order['server']}", f"--config={folder}/account", "--cert-name=hub"]
    words += [f"--{kind}-dir={folder}/{kind}" for kind in ("config", "work", "logs")]
    words += [f"--domain={name}" for name in order["names"]]
    email = order.get("email")
    words.append(f"--email={email}" if email else "--register-unsafely-without-email")
    if not (plugin := order.get("dns")):
        hook = f"--manual-auth-hook={shlex.quote(str(HERE / 'run'))} challenge"
        return [*words, "--manual", "--preferred-challenges=http", hook]
    words += [f"--authenticator=dns-{plugin}", f"--dns-{plugin}-credentials={folder}/credentials"]
    if order.get("dns_wait") is not None:
        words.append(f"--dns-{plugin}-propagation-seconds={int(order['dns_wait'])}")
    return words


def certbot(order: Values, accounts: dict[str, str]) -> str:
    """The chain with its key. `accounts`, certbot's files by path, is updated even if it fails."""
    with tempfile.TemporaryDirectory(dir="/run") as name:
        folder, stored = Path(name), Path(name, "config/accounts")
        files = {stored / path: text for path, text in accounts.items()}
        files |= {folder / key: order[key] + "\n" for key in ("account", "credentials")}
        files[folder / "ca"] = order.get("ca") or read_text(SYSTEM_AUTHORITIES)
        for path, text in files.items():
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            path.touch(0o600)
            path.write_text(text)
        env = os.environ | site_proxy.variables() | {"REQUESTS_CA_BUNDLE": str(folder / "ca")}
        try:
            ended = subprocess.run(
                arguments(order, folder),
                env=env,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                errors="replace",
                timeout=CERTBOT_S + (order.get("dns_wait") or 0),
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise Failure("certbot did not finish in time") from None
        finally:
            accounts |= {str(p.relative_to(stored)): p.read_text() for p in stored.rglob("*.json")}
        if ended.returncode != 0:
            log(ended.stdout)
            raise Failure(reason_of(ended.stdout))
        live = folder / "config/live/hub"
        return (live / "fullchain.pem").read_text() + (live / "privkey.pem").read_text()


def with_account(order: Values, accounts: dict[str, str]) -> str:
    """As `certbot`. An account that the server has dropped is replaced by a new one."""
    try:
        return certbot(order, accounts)
    except Failure as failure:
        if not accounts or not re.search(LOST_ACCOUNT, str(failure)):
            raise
    accounts.clear()
    return certbot(order, accounts)


def obtain(order: Values) -> str:
    """An external account may be bound only once, so a new account is stored in any case."""
    key = f"accounts.{hashlib.sha256(order['account'].encode()).hexdigest()[:16]}"
    accounts, changes = json.loads(Secret(SECRET).data.get(key, "{}")), {"version": "1"}
    try:
        changes |= {"tls.pem": with_account(order, accounts), **label_of(order)}
    finally:
        secret = Secret(SECRET)
        secret.write(secret.data | changes | {key: json.dumps(accounts)})
    return changes["tls.pem"]


def publish_challenge() -> None:
    """For HTTP-01. The server's request may reach any node, and each forwards it to the hub."""
    answer = os.environ["CERTBOT_VALIDATION"]
    secret = Secret("hub")
    secret.write(secret.data | {"challenge": answer})
    url = f"http://{HUB_API[0]}/.well-known/acme-challenge/{os.environ['CERTBOT_TOKEN']}"
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    until = time.monotonic() + CHALLENGE_S
    while time.monotonic() < until:
        refresh_pod()
        time.sleep(2)
        with suppress(OSError), direct.open(url, timeout=10) as response:
            if response.read().decode() == answer:
                return
    raise Failure("the hub does not serve the challenge")


class Renewal:
    """Runs on the acting server, in the background."""

    def __init__(self) -> None:
        self.successes = 0
        self._order: Values = {}
        self._label: dict[str, str] = {}
        self._lifetime: tuple[int, int] | None = None
        self._failures, self._retry_at, self._error = 0, 0.0, ""
        self._loaded_after = 0
        self._thread: threading.Thread | None = None

    def load(self, settings: Values) -> str:
        """The stored certificate, if it is for the hub's name."""
        order, successes = order_of(settings), self.successes
        secret = Secret(SECRET)
        if order != self._order:
            self._order, self._failures, self._retry_at, self._error = order, 0, 0.0, ""
        if not order:
            secret.write({key: text for key, text in secret.data.items() if key != "tls.pem"})
        is_fitting = order and secret.data.get("names") == label_of(order)["names"]
        pem = secret.data.get("tls.pem", "") if is_fitting else ""
        self._label = {key: secret.data[key] for key in label_of(order)} if pem else {}
        self._lifetime, self._loaded_after = validity(pem) if pem else None, successes
        if not self._is_due():
            self._error = ""
        return pem

    def _is_due(self) -> bool:
        if not self._order or not self._lifetime:
            return bool(self._order)
        return self._label != label_of(self._order) or is_due(self._lifetime, time.time())

    def start_if_due(self) -> None:
        is_busy = (self._thread and self._thread.is_alive()) or self._loaded_after != self.successes
        if not is_busy and self._is_due() and time.monotonic() >= self._retry_at:
            self._thread = threading.Thread(target=self._renew, args=(self._order,), daemon=True)
            self._thread.start()

    def _renew(self, order: Values) -> None:
        try:
            lifetime = validity(obtain(order))
            self.successes += 1
            # Otherwise it would ask again at once, until the server's limit is reached.
            if is_due(lifetime, time.time()):
                raise Failure("the new certificate is old already by this node's clock")
            self._failures, self._error = 0, ""
            log(f"certificate: renewed server={order['server']}")
        except (Failure, OSError) as error:
            if order == self._order:
                pause_s = RETRIES_S[min(self._failures, len(RETRIES_S) - 1)]
                self._failures, self._retry_at = self._failures + 1, time.monotonic() + pause_s
                self._error = str(error)
        wake()

    def result(self) -> Values:
        """For `cluster-os certificate acme`, which waits for its own `request`."""
        if self._error:
            return {"request": self._order.get("request"), "error": self._error[:600]}
        return {"request": self._label.get("request")}

    def warnings(self) -> list[Values]:
        if not self._error:
            return []
        what = "it has no certificate by ACME"
        if self._lifetime:
            day = time.strftime("%Y-%m-%d", time.gmtime(self._lifetime[1]))
            what = f"its certificate, valid until {day}, is not being renewed"
        fix = (
            "remove the cause; it is tried again within an hour, or by: cluster-os certificate acme"
        )
        return [{"what": f"{what}: {self._error}"[:240], "fix": fix}]
