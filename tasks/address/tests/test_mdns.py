"""Answers for the names, and who keeps a name that two machines claim."""

import struct

from hypothesis import given
from hypothesis import strategies as st

from ..controller import mdns
from ..controller.claims import SILENCE_S, Claims

NAMES, OWN = ["physics.local"], "10.0.0.5"
LAPTOP = ("10.0.0.77", mdns.PORT)


def test_a_query_in_any_case_and_with_compression_is_answered_to_the_group() -> None:
    questions = b"\x07Physics\x05local\0" + struct.pack("!HH", mdns.AAAA, 1)
    questions += b"\xc0\x0c" + struct.pack("!HH", mdns.A, 0x8001)
    message = mdns.parse(struct.pack("!6H", 0, 0, 2, 0, 0, 0) + questions)
    packet, to = mdns.reply(message, LAPTOP, NAMES, OWN)
    assert (mdns.parse(packet).addresses, to) == ([("physics.local", OWN)], ("224.0.0.251", 5353))


def test_a_plain_resolver_gets_its_own_id_and_question_back() -> None:
    query = b"\x12\x34" + mdns.query(NAMES)[2:]
    packet, to = mdns.reply(mdns.parse(query), ("10.0.0.77", 40000), NAMES, OWN)
    assert to == ("10.0.0.77", 40000)
    assert (packet[:2], packet[12 : len(query)]) == (b"\x12\x34", query[12:])


def test_other_names_and_responses_get_no_answer() -> None:
    for packet in (mdns.query(["printer.local"]), mdns.response(NAMES, "10.0.0.9")):
        assert mdns.reply(mdns.parse(packet), LAPTOP, NAMES, OWN) is None


def test_a_name_that_points_at_itself_is_ignored() -> None:
    assert mdns.parse(struct.pack("!6H", 0, 0, 1, 0, 0, 0) + b"\xc0\x0c\0\1\0\1").questions == []


@given(st.integers(0, 80), st.binary(max_size=20))
def test_no_damage_makes_it_fail(at: int, junk: bytes) -> None:
    for packet in (mdns.query(NAMES), mdns.response(NAMES, OWN)):
        for damaged in (packet[:at] + junk, packet[:at] + junk + packet[at + len(junk) :]):
            answer = mdns.reply(mdns.parse(damaged), LAPTOP, NAMES, OWN)
            assert answer is None or mdns.parse(answer[0]).addresses == [(NAMES[0], OWN)]


def test_a_newcomer_leaves_a_name_to_its_owner_also_during_a_failover() -> None:
    claims = Claims([*NAMES, "cluster-0a1b2c.local"])
    claims.receive("physics.local", "10.0.0.200", OWN, [], now=0)
    claims.is_answering = True
    claims.receive("physics.local", "10.0.0.200", OWN, [], now=60)
    assert claims.free(now=SILENCE_S + 30) == ["cluster-0a1b2c.local"]
    assert claims.taken(now=SILENCE_S + 61) == {}


def test_of_two_that_answer_one_yields_and_never_to_its_own_nodes() -> None:
    claims = Claims(NAMES)
    claims.is_answering = True
    claims.receive("physics.local", "10.0.0.200", OWN, [], now=0)
    claims.receive("physics.local", "10.0.0.2", OWN, ["10.0.0.2"], now=0)
    assert claims.taken(now=0) == {}
    claims.receive("physics.local", "10.0.0.3", OWN, ["10.0.0.2"], now=0)
    assert claims.taken(now=0) == {"physics.local": "10.0.0.3"}
