import pytest

from ..controller.gate_owners import owner_of, site_user

USERS = [
    {"name": "lise", "email": "Lise@example.edu"},
    {"name": "a-01", "seat": "a", "typed_email": "zoe@example.edu"},
    {"name": "b-01", "seat": "b", "typed_email": "lise@example.edu"},
    {"name": "b-02", "seat": "b"},
]


@pytest.mark.parametrize("identity", ["zoe@example.edu", "a-01", "b-02", ""])
def test_the_sites_provider_opens_no_seat(identity):
    with pytest.raises(ValueError):
        site_user(identity, USERS)


def test_a_typed_address_serves_a_password_login_and_takes_nobodys_own():
    assert owner_of("zoe@example.edu", USERS) == "a-01"
    assert owner_of("lise@example.edu", USERS) == "lise"
    assert [site_user(each, USERS) for each in ("lise", "lise@example.edu")] == ["lise", "lise"]
