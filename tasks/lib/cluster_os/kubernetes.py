"""A small client of the Kubernetes API: kubectl would cost a process for every check."""

import http.client
import json
import re
import ssl
import time
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from typing import Any

from .system import Failure

WATCH_S = 600
SUFFIXES = (
    {"": 1, "m": 1e-3}
    | {name: 1000**power for power, name in enumerate("kMGTPE", 1)}
    | {f"{name}i": 1024**power for power, name in enumerate("KMGTPE", 1)}
)


def amount(quantity: str) -> float:
    number, suffix = re.findall(r"^([\d.]+(?:e-?\d+)?)(\w*)$", quantity)[0]
    return float(number) * float(SUFFIXES[suffix])


def requested(pod: dict[str, Any], resource: str) -> float:
    spec = pod["spec"]
    sidecars = [each for each in spec.get("initContainers", []) if each.get("restartPolicy")]
    requests = [each["resources"].get("requests", {}) for each in spec["containers"] + sidecars]
    return sum(amount(each.get(resource, "0")) for each in requests)


class ApiFailure(Failure):
    """The API server is down, still starting, or has refused a call."""


class Client:
    def __init__(self, address: str, port: int, authority: str, identity: str) -> None:
        """`authority` and `identity` are paths."""
        self._address, self._port = address, port
        self._tls = ssl.create_default_context(cafile=authority)
        # k3s' authorities lack an extension that Python 3.13 asks for.
        self._tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        self._tls.load_cert_chain(identity)

    def _connect(self, timeout: float) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(
            self._address, self._port, timeout=timeout, context=self._tls
        )

    def call(self, method: str, path: str, body: object = None, kind: str = "json") -> Any:
        """None where the object does not exist."""
        connection = self._connect(10)
        try:
            text = None if body is None else json.dumps(body)
            connection.request(method, path, text, {"Content-Type": f"application/{kind}"})
            answer = connection.getresponse()
            data = answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            raise ApiFailure(f"the API server does not answer: {error}") from error
        finally:
            connection.close()
        is_json = "json" in answer.headers.get("Content-Type", "")
        if answer.status == 404:
            return None
        if answer.status >= 400:
            failed = [line for line in data.splitlines() if line.startswith("[-]")]
            reason = json.loads(data).get("message") if is_json else " ".join(failed[:2])
            raise ApiFailure(f"the API server answers {answer.status}: {reason}")
        return json.loads(data) if is_json else data

    def apply(self, path: str, manifest: object) -> None:
        self.call(
            "PATCH", f"{path}?fieldManager=cluster-os&force=true", manifest, "apply-patch+yaml"
        )

    def items(self, path: str) -> list[Any]:
        return list((self.call("GET", path) or {}).get("items", []))

    def events(self, path: str) -> Iterator[Any]:
        """A collection's objects as added, and then its changes for some minutes."""
        with closing(self._connect(WATCH_S + 30)) as connection:
            try:
                joiner = "&" if "?" in path else "?"
                connection.request("GET", f"{path}{joiner}watch=1&timeoutSeconds={WATCH_S}")
                answer = connection.getresponse()
                if answer.status != 200:
                    raise ApiFailure(f"the API server answers {answer.status}: {answer.reason}")
                yield from map(json.loads, answer)
            except (OSError, ValueError, http.client.HTTPException) as error:
                raise ApiFailure(f"the API server does not answer: {error}") from error

    def watch(self, path: str, on_change: Callable[[], object]) -> None:
        """Follows a collection for some minutes, or until the connection fails."""
        with suppress(ApiFailure):
            for _ in self.events(path):
                on_change()
        time.sleep(3)


def kubeconfig_of(name: str, server: str, ca: str, user: dict[str, str], **context: str) -> str:
    """`ca`: the authority's certificate, in base64."""
    cluster = {"server": server, "certificate-authority-data": ca}
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": name, "cluster": cluster}],
        "users": [{"name": name, "user": user}],
        "contexts": [{"name": name, "context": {"cluster": name, "user": name, **context}}],
        "current-context": name,
    }
    return json.dumps(config, indent=2) + "\n"
