"""Logging in at the site's OpenID Connect provider, beside the cluster's own passwords."""

from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import certifi
import jwt
from claims import check_issuer, identity
from links import login_url
from logins import ClusterAuthenticator
from node import SETTINGS, ErrorPage, gate
from oauthenticator.generic import GenericOAuthenticator
from oauthenticator.oauth2 import OAuthCallbackHandler, OAuthLoginHandler
from tornado.httpclient import HTTPClientError

OIDC = SETTINGS["oidc"]
AUTHORITY = Path("/state/oidc-ca.pem")
TRUST_EMAIL = SETTINGS.get("oidc_trust_email", False)
# The token comes straight from the provider, by TLS: OpenID Connect Core 3.1.3.7.
TOKEN_CHECKS = {"verify_signature": False, "verify_aud": True, "verify_iss": True}
ENDPOINTS = {
    "authorize_url": "authorization_endpoint",
    "token_url": "token_endpoint",
    "userdata_url": "userinfo_endpoint",
}


def request_options() -> dict[str, Any]:
    """The provider's own `ca` replaces the public authorities, and the site's add to them."""
    options: dict[str, Any] = {}
    if OIDC.get("ca") or OIDC.get("authorities"):
        AUTHORITY.write_text(OIDC.get("ca") or f"{certifi.contents()}\n{OIDC['authorities']}")
        options["ca_certs"] = str(AUTHORITY)
    if proxy := OIDC.get("proxy"):
        address = urlsplit(proxy)
        options |= {"proxy_host": address.hostname, "proxy_port": address.port}
        options["prepare_curl_callback"] = lambda curl: curl.setopt(curl.NOPROXY, OIDC["no_proxy"])
    return options


class SiteLoginHandler(OAuthLoginHandler):
    async def get(self) -> None:
        # The provider returns to the one name that it knows, so the login's cookie must be set there.
        if (url := login_url(self)) != f"https://{self.request.host}":
            self.redirect(url + self.request.uri)
            return
        await self.authenticator.discover()
        super().get()


class SiteAuthenticator(ClusterAuthenticator, GenericOAuthenticator):
    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.client_id, self.client_secret = OIDC["client_id"], OIDC["secret"]
        self.scope, self.username_claim = ["openid", "email", "profile"], "sub"
        # The page keeps its form, and login.html adds the button.
        self.login_service = ""
        self.http_request_kwargs = request_options()

    def login_url(self, base_url: str) -> str:
        return f"{base_url}login"

    def get_callback_url(self, handler: Any = None) -> str:
        return f"{login_url(handler)}{handler.hub.base_url}oauth_callback"

    def get_handlers(self, hub: Any) -> list[tuple[str, Any]]:
        own = [("/oauth_login", SiteLoginHandler), ("/oauth_callback", OAuthCallbackHandler)]
        return [*super().get_handlers(hub), *own]

    async def discover(self) -> None:
        """At each login, so that the hub also starts while the provider is down."""
        url = f"{OIDC['issuer'].rstrip('/')}/.well-known/openid-configuration"
        try:
            found = await self.httpfetch(url)
            check_issuer(OIDC["issuer"], str(found["issuer"]))
            self.issuer = found["issuer"]
            for name, key in ENDPOINTS.items():
                setattr(self, name, found[key])
        except (HTTPClientError, OSError, ValueError, KeyError) as error:
            raise ErrorPage(f"The site's login cannot be used: {error}", 502) from error
        methods = found.get("token_endpoint_auth_methods_supported", ["client_secret_basic"])
        self.basic_auth = "client_secret_basic" in methods

    async def authenticate(self, handler: Any, data: dict[str, str] | None) -> str | None:
        if data is not None:
            return await super().authenticate(handler, data)
        await self.discover()
        try:
            token = await self.get_token_info(
                handler, self.build_access_tokens_request_params(handler)
            )
            user_info = await self.token_to_user(token)
        except (HTTPClientError, OSError) as error:
            raise ErrorPage(f"The site's login has refused the hub: {error}", 502) from error
        try:
            expected = {"audience": self.client_id, "issuer": self.issuer}
            id_token = jwt.decode(token.get("id_token", ""), options={**TOKEN_CHECKS}, **expected)
            value = identity(id_token, user_info, OIDC.get("claim", "email"), TRUST_EMAIL)
        except jwt.InvalidTokenError as error:
            raise ErrorPage(f"The site's ID token is not valid: {error}", 502) from error
        except ValueError as error:
            raise ErrorPage(str(error), 403) from error
        try:
            name = await gate(ask="site-user", identity=value)
            await gate(ask="account", user=name)
        except RuntimeError as error:
            raise ErrorPage(f"The cluster has no account for {value or 'you'}.", 403) from error
        return str(name)
