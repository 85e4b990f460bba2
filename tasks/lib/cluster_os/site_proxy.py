"""The site's HTTP proxy and certificate authorities, which the role system writes."""

import re
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

from .system import read_text

FILE = Path("/etc/cluster-os-proxy.env")
AUTHORITIES = Path("/usr/local/share/ca-certificates/cluster-os-site.crt")


def variables() -> dict[str, str]:
    """For a program's environment. Empty without a proxy."""
    return dict(re.findall(r"(?m)^(\w+)=(.*)$", read_text(FILE)))


def urlopen(url: str, timeout: float) -> Any:
    found = variables()
    host = f".{urllib.parse.urlsplit(url).hostname}"
    direct = tuple(f".{each.lstrip('.')}" for each in found.get("no_proxy", "").lower().split(","))
    is_direct = not found or host.endswith(direct)
    proxies = None if is_direct else dict.fromkeys(("http", "https"), found["https_proxy"])
    opener = urllib.request.build_opener(urllib.request.ProxyHandler(proxies))
    return opener.open(url, timeout=timeout)
