"""For upstream/pod-network: a line `EVENT RANGE ADDRESS` for each node, and for each change of one.

It runs on every node, where `kubectl get --watch` would take five times the memory.
"""

import sys
import time

from cluster_os.kubernetes import ApiFailure, Client

from .api import CREDENTIALS
from .common import LOCAL_PORT


def main() -> None:
    while True:
        # A new client reads a renewed certificate.
        for event in Client("127.0.0.1", LOCAL_PORT, **CREDENTIALS).events("/api/v1/nodes"):
            if event["type"] == "ERROR":
                break
            node = event["object"]
            pods = node["spec"].get("podCIDR")
            for each in node["status"].get("addresses", []):
                if pods and each["type"] == "InternalIP":
                    print(event["type"], pods, each["address"], flush=True)
                    break
        time.sleep(0.5)


if __name__ == "__main__":
    try:
        main()
    except (ApiFailure, OSError) as failure:
        sys.exit(str(failure))
