"""A small client of the Kubernetes API: kubectl would cost a process for every check."""

import http.client
import json
import ssl
from typing import Any

from cluster_os.system import Failure

from .common import API_PORT, STATE


class ApiFailure(Failure):
    """The API server is down, still starting, or has refused a call."""


class Api:
    def __init__(self, address: str) -> None:
        self._address = address
        self._tls = ssl.create_default_context(cafile=STATE / "server-ca.crt")
        # k3s' authorities lack an extension that Python 3.13 asks for.
        self._tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        self._tls.load_cert_chain(STATE / "kubectl.pem")

    def call(self, method: str, path: str, body: object = None, kind: str = "json") -> Any:
        """None where the object does not exist."""
        connection = http.client.HTTPSConnection(
            self._address, API_PORT, timeout=10, context=self._tls
        )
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


def is_ready(node: dict[str, Any] | None) -> bool:
    conditions = (node or {}).get("status", {}).get("conditions", [])
    return any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)
