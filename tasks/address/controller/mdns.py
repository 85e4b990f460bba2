"""Answers for a few names in .local with one IPv4 address: the part of RFC 6762 for host names."""

import socket
import struct
from dataclasses import dataclass, field

GROUP, PORT = "224.0.0.251", 5353
A, AAAA, NSEC, ANY = 1, 28, 47, 255
IN, CACHE_FLUSH = 1, 0x8000
RESPONSE, AUTHORITATIVE = 0x8000, 0x0400
# The most for a unicast answer (6.7). A client that misses an announcement recovers in this time.
TTL_S = 10
MAX_LABELS = 128


@dataclass
class Message:
    id: int
    questions: list[tuple[str, int]] = field(default_factory=list)
    # The A records of a response: name and address.
    addresses: list[tuple[str, str]] = field(default_factory=list)


def read_name(packet: bytes, at: int) -> tuple[str, int]:
    """The name in lowercase, and the offset after it."""
    labels: list[str] = []
    end = 0
    for _ in range(MAX_LABELS):
        size = packet[at]
        if size == 0:
            return ".".join(labels), end or at + 1
        if size >= 0xC0:
            end, at = end or at + 2, (size & 0x3F) << 8 | packet[at + 1]
        else:
            labels.append(packet[at + 1 : at + 1 + size].lower().decode("latin-1"))
            at += 1 + size
    raise IndexError("the name does not end")


def parse(packet: bytes) -> Message:
    """Anybody on the LAN may send anything. What is malformed is an empty message."""
    try:
        ident, flags, questions, answers = struct.unpack_from("!4H", packet)
        message, at = Message(ident), 12
        for _ in range(questions):
            name, at = read_name(packet, at)
            kind, _class = struct.unpack_from("!HH", packet, at)
            at += 4
            if not flags & RESPONSE:
                message.questions.append((name, kind))
        for _ in range(answers if flags & RESPONSE else 0):
            name, at = read_name(packet, at)
            kind, _class, ttl, size = struct.unpack_from("!HHIH", packet, at)
            data, at = packet[at + 10 : at + 10 + size], at + 10 + size
            if kind == A and ttl and len(data) == 4:
                message.addresses.append((name, socket.inet_ntoa(data)))
    except (IndexError, struct.error):
        return Message(0)
    return message


def encoded(name: str) -> bytes:
    return b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + b"\0"


def questions_of(questions: list[tuple[str, int]]) -> bytes:
    return b"".join(encoded(name) + struct.pack("!HH", kind, IN) for name, kind in questions)


def query(names: list[str]) -> bytes:
    return struct.pack("!6H", 0, 0, len(names), 0, 0, 0) + questions_of([(n, A) for n in names])


def response(names: list[str], address: str, unicast_to: Message | None = None) -> bytes:
    """Each name also gets a record that it has no IPv6 address, for which a client would wait."""
    ident, asked = (unicast_to.id, unicast_to.questions) if unicast_to else (0, [])

    def record(name: str, kind: int, data: bytes) -> bytes:
        kind_class = IN if unicast_to else IN | CACHE_FLUSH
        return encoded(name) + struct.pack("!HHIH", kind, kind_class, TTL_S, len(data)) + data

    counts = len(asked), len(names), 0, len(names)
    records = [record(name, A, socket.inet_aton(address)) for name in names]
    records += [record(name, NSEC, encoded(name) + b"\0\x01\x40") for name in names]
    head = struct.pack("!6H", ident, RESPONSE | AUTHORITATIVE, *counts)
    return head + questions_of(asked) + b"".join(records)


def reply(
    message: Message, sender: tuple[str, int], names: list[str], address: str
) -> tuple[bytes, tuple[str, int]] | None:
    """The answer to a query, and where it goes."""
    own = [(name, kind) for name, kind in message.questions if name in names]
    if not (own := [each for each in dict.fromkeys(own) if each[1] in (A, AAAA, ANY)]):
        return None
    asked = list(dict.fromkeys(name for name, _ in own))
    if sender[1] == PORT:
        return response(asked, address), (GROUP, PORT)
    return response(asked, address, Message(message.id, own)), sender


def listen(own: str) -> socket.socket:
    """Bound to the group, so that no other network reaches it and Avahi keeps its unicasts."""
    listener, interface = socket.socket(type=socket.SOCK_DGRAM), socket.inet_aton(own)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((GROUP, PORT))
    membership = socket.inet_aton(GROUP) + interface
    listener.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership)
    listener.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, interface)
    listener.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_TTL, 255)
    return listener
