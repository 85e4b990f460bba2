"""mdns.py OWN ADDRESS NAME: answers for NAME on the network of OWN. It runs in role.apps."""

import signal
import sys

from zeroconf import ServiceInfo, Zeroconf

own, address, name = sys.argv[1:]
kind = "_https._tcp.local."
service = ServiceInfo(
    kind,
    f"{name.removesuffix('.local')}.{kind}",
    443,
    server=f"{name}.",
    parsed_addresses=[address],
)
# The former leader's records may still be cached, so there is no probe for a conflict.
Zeroconf(interfaces=[own]).register_service(service, cooperating_responders=True)
signal.pause()
