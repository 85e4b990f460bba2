"""Offers the authority that has signed the hub's certificate. It needs no login."""

from pathlib import Path

from jupyterhub.handlers import BaseHandler

AUTHORITY = Path("/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")


def is_issued_by_cluster() -> bool:
    """The controller leaves the names empty for a site's own certificate."""
    return Path("/secret/names").read_text() != ""


class CertificateHandler(BaseHandler):
    def get(self) -> None:
        self.set_header("Content-Type", "application/x-pem-file")
        self.set_header("Content-Disposition", "attachment")
        self.finish(AUTHORITY.read_bytes())
