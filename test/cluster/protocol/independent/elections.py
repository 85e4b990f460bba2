"""Elections: section 11 of docs/reference/protocol/elections.md, as far as bytes tell: the names of sets of voters,
what voters sign, and whether enough of them have."""

import hashlib

from curves import ed25519_verify
from notation import NODE_ID, VARINT, fields, raw, whole
from statements import ROLE_NAME, SET

NOTHING = bytes(32).hex()
BEFORE = 128
VOTE = fields(genesis=raw(32), role=ROLE_NAME, term=VARINT, coordinator=NODE_ID)
CONSENT = fields(set=raw(32), term=VARINT)


def name_of(voters):
    return hashlib.sha256(SET.write(voters)).hexdigest()


def history_of(voters):
    """The first set cannot hold its own name, so zeros stand there."""
    return name_of(voters) if voters['genesis'] == NOTHING else voters['genesis']


def set_of(statement):
    """The set that a statement brings, None where it is of another kind."""
    if statement.kind == 'reset':
        first = {'genesis': NOTHING, 'version': 1, 'previous': statement.digest()}
        return first | {'voters': statement.body['voters']}
    if statement.kind == 'voters':
        return whole(SET, SET.write(statement.body))
    return None


def vote_bytes(vote, cluster_id):
    return b'cluster-os/1 vote\0' + cluster_id + VOTE.write(vote)


def consent_bytes(consent, cluster_id):
    return b'cluster-os/1 consent\0' + cluster_id + CONSENT.write(consent)


def has_signed(voter, signed, signature):
    return ed25519_verify(NODE_ID.write(voter), signed, bytes.fromhex(signature))


def is_vote(vote, sets, nodes, cluster_id):
    """Whether a message has the vote of a voter for a node. It names neither: who sends it has
    voted, for the one it is sent to."""
    if vote['isTrial'] or vote['verdict'] != 'granted':
        return not any(bytes.fromhex(vote['signature']))
    return any(
        has_signed(voter, vote_bytes(said, cluster_id), vote['signature'])
        for known in sets.values() for voter in known['voters'] for node in nodes
        for said in [{**vote, 'genesis': history_of(known), 'coordinator': node}]
    )


def is_consent(consent, sets, cluster_id):
    """Whether a message has the consent of a voter, be it of the set or of the one before."""
    signed = consent_bytes(consent, cluster_id)
    voters = {voter for known in sets.values() for voter in known['voters']}
    return any(has_signed(voter, signed, consent['signature']) for voter in voters)


def is_majority(some, voters):
    return len(set(some) & set(voters)) * 2 > len(voters)


def voters_named(mandate, sets):
    for known in sets.values():
        if (history_of(known), known['version']) == (mandate['genesis'], mandate['version']):
            return known['voters']
    return []


def voters_for(mandate, sets, cluster_id):
    """Who of the set that a mandate names has given it a vote, and whether they are enough."""
    voters = voters_named(mandate, sets)
    by_short = {NODE_ID.write(voter)[:8].hex(): voter for voter in voters}
    signed = vote_bytes(mandate, cluster_id)
    good = [
        by_short[vote['voter']] for vote in mandate['votes']
        if vote['voter'] in by_short
        and has_signed(by_short[vote['voter']], signed, vote['signature'])
    ]
    return good, is_majority(good, voters)


def voters_agreed(body, sets, cluster_id):
    """Who has agreed to a set, and whether they are enough of it and of the one before; a first set
    has none before it."""
    voters, before = body['voters'], sets.get(body['previous'], {'voters': []})['voters']
    places = dict(enumerate(voters)) | dict(enumerate(before, BEFORE))
    signed = consent_bytes({'set': name_of(body), 'term': body['term']}, cluster_id)
    good = [
        places[consent['voter']] for consent in body['consents']
        if consent['voter'] in places
        and has_signed(places[consent['voter']], signed, consent['signature'])
    ]
    is_first = body['genesis'] == NOTHING
    return good, is_majority(good, voters) and (is_first or is_majority(good, before))
