"""Offers the authority that has signed the hub's certificate. It needs no login."""

import time
from pathlib import Path

from jupyterhub.handlers import BaseHandler
from tornado.web import HTTPError

# Empty while the certificate comes from the site, or by ACME.
AUTHORITY = Path("/secret/authority.crt")
RETIRED = Path("/secret/retired")
NOTICE_S = 365 * 86400


def is_issued_by_cluster() -> bool:
    return AUTHORITY.exists() and AUTHORITY.read_text() != ""


def has_retired_authority() -> bool:
    """Up to release 1.1 the page offered that of Kubernetes, which has no constraints."""
    return RETIRED.exists() and time.time() - int(RETIRED.read_text()) < NOTICE_S


class CertificateHandler(BaseHandler):
    def get(self) -> None:
        if not is_issued_by_cluster():
            raise HTTPError(404)
        self.set_header("Content-Type", "application/x-pem-file")
        self.set_header("Content-Disposition", "attachment")
        self.finish(AUTHORITY.read_bytes())
