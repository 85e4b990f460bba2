"""Who has logged in, by an OpenID Connect provider's answers. A ValueError is shown to that person."""

from typing import Any

Claims = dict[str, Any]


def check_issuer(configured: str, discovered: str) -> None:
    """OpenID Connect Discovery 4.3. It rules out an address that serves all tenants of a provider."""
    if configured.rstrip("/") != discovered.rstrip("/"):
        raise ValueError(
            f"its issuer is {discovered}, but jupyterhub_oidc names {configured}."
            " The operator must set the issuer of the site's own organisation."
        )


def identity(id_token: Claims, user_info: Claims, claim: str, trust_email: bool) -> str:
    """A login name, or an address if it has an @. Providers put a claim into either answer."""
    if not id_token.get("sub") or id_token["sub"] != user_info.get("sub"):
        raise ValueError("The site's ID token and UserInfo name different people.")
    value = user_info.get(claim) or id_token.get(claim)
    if not isinstance(value, str | int) or (claim == "email" and "@" not in str(value)):
        raise ValueError(f"The site has sent no usable claim {claim}.")
    value = str(value).lower()
    if "@" not in value:
        return value
    # email_verified holds only for the address beside it.
    flags = [
        each["email_verified"] in (True, "true")
        for each in (id_token, user_info)
        if "email_verified" in each and str(each.get("email")).lower() == value
    ]
    if not all(flags):
        raise ValueError(f"The site has not verified the address {value}.")
    if not flags and not trust_email:
        raise ValueError(
            f"The site does not say whether it has verified the address {value}."
            " If people cannot change it there, the operator can set jupyterhub_oidc_trust_email."
        )
    return value
