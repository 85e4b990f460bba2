import pytest

from ..hub.claims import check_issuer, identity

ADDRESS = "ann@example.edu"
SUB = {"sub": "1"}
SILENT = SUB | {"email": "Ann@example.edu"}
VERIFIED, UNVERIFIED = SILENT | {"email_verified": True}, SILENT | {"email_verified": False}


@pytest.mark.parametrize(
    ("id_token", "user_info", "claim", "trust_email", "expected"),
    [
        (SUB, VERIFIED, "email", False, ADDRESS),
        (VERIFIED, SUB, "email", False, ADDRESS),
        (VERIFIED, SILENT, "email", False, ADDRESS),
        (SUB, SILENT, "email", True, ADDRESS),
        (SUB | {"upn": "Ann"}, UNVERIFIED, "upn", False, "ann"),
        (SUB | {"upn": ADDRESS}, SUB, "upn", True, ADDRESS),
    ],
)
def test_a_claim_may_be_in_either_answer(id_token, user_info, claim, trust_email, expected):
    assert identity(id_token, user_info, claim, trust_email) == expected


@pytest.mark.parametrize(
    ("id_token", "user_info", "claim", "trust_email", "message"),
    [
        (SUB, SILENT, "email", False, "jupyterhub_oidc_trust_email"),
        (VERIFIED | {"email": "bob@example.edu"}, SILENT, "email", False, "does not say"),
        (SUB | {"upn": ADDRESS}, SUB, "upn", False, "does not say"),
        (UNVERIFIED, SILENT, "email", True, "has not verified"),
        ({"sub": "2"}, VERIFIED, "email", True, "different people"),
        (SUB, SUB | {"email": "ann"}, "email", True, "no usable claim"),
        (SUB, SUB | {"upn": None}, "upn", True, "no usable claim"),
    ],
)
def test_an_unproven_identity_is_refused(id_token, user_info, claim, trust_email, message):
    with pytest.raises(ValueError, match=message):
        identity(id_token, user_info, claim, trust_email)


def test_the_discovered_issuer_is_the_configured_one():
    check_issuer("https://example.edu/site/", "https://example.edu/site")
    with pytest.raises(ValueError, match="own organisation"):
        check_issuer("https://example.edu/common", "https://example.edu/{tenantid}")
