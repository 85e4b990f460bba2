"""Whose account an address or a site's identity opens. ValueError: nobody's."""

from cluster_os.view import Values


def with_address(email: str, users: list[Values], field: str) -> list[str]:
    return [each["name"] for each in users if each.get(field, "").lower() == email != ""]


def owner_of(email: str, users: list[Values]) -> str:
    """For a login with a password. Two accounts with one address open neither."""
    (owner,) = with_address(email, users, "email") or with_address(email, users, "typed_email")
    return owner


def site_user(identity: str, users: list[Values]) -> str:
    """Only by what the operator has signed. A seat's name and typed address prove nothing."""
    if "@" in identity:
        (owner,) = with_address(identity, users, "email")
    else:
        (owner,) = (
            each["name"] for each in users if each["name"] == identity and "seat" not in each
        )
    return owner
