"""Logging in at the site's OpenID Connect provider, beside the cluster's own passwords."""

from pathlib import Path
from typing import Any

from logins import ClusterAuthenticator
from node import SETTINGS, Refusal, gate
from oauthenticator.generic import GenericOAuthenticator
from oauthenticator.oauth2 import OAuthCallbackHandler, OAuthLoginHandler
from tornado.httpclient import HTTPClientError

OIDC = SETTINGS["oidc"]
AUTHORITY = Path("/state/oidc-ca.pem")
ENDPOINTS = {
    "authorize_url": "authorization_endpoint",
    "token_url": "token_endpoint",
    "userdata_url": "userinfo_endpoint",
}


class SiteLoginHandler(OAuthLoginHandler):
    async def get(self) -> None:
        await self.authenticator.discover()
        super().get()


class SiteAuthenticator(ClusterAuthenticator, GenericOAuthenticator):
    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.client_id, self.client_secret = OIDC["client_id"], OIDC["secret"]
        self.scope, self.username_claim = ["openid", "email", "profile"], "sub"
        # The page keeps its form, and login.html adds the button.
        self.login_service = ""
        if OIDC.get("ca"):
            AUTHORITY.write_text(OIDC["ca"])
            self.http_request_kwargs = {"ca_certs": str(AUTHORITY)}

    def login_url(self, base_url: str) -> str:
        return f"{base_url}login"

    def get_callback_url(self, handler: Any = None) -> str:
        return f"https://{handler.request.host}{handler.hub.base_url}oauth_callback"

    def get_handlers(self, hub: Any) -> list[tuple[str, Any]]:
        own = [("/oauth_login", SiteLoginHandler), ("/oauth_callback", OAuthCallbackHandler)]
        return [*super().get_handlers(hub), *own]

    async def discover(self) -> None:
        """At each login, so that the hub also starts while the provider is down."""
        url = f"{OIDC['issuer'].rstrip('/')}/.well-known/openid-configuration"
        try:
            found = await self.httpfetch(url)
            for name, key in ENDPOINTS.items():
                setattr(self, name, found[key])
        except (HTTPClientError, OSError, ValueError, KeyError) as error:
            raise Refusal(f"The site's login does not answer: {error}", 502) from error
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
            claims = await self.token_to_user(token)
        except (HTTPClientError, OSError) as error:
            raise Refusal(f"The site's login has refused the hub: {error}", 502) from error
        claim = OIDC.get("claim", "email")
        value = str(claims.get(claim, "")).lower()
        if claim == "email" and claims.get("email_verified", True) not in (True, "true"):
            raise Refusal(f"The site has not verified the address {value}.", 403)
        try:
            name = await gate(ask="owner", email=value) if claim == "email" else value
            await gate(ask="account", user=name)
        except RuntimeError as error:
            raise Refusal(f"The cluster has no account for {value or 'you'}.", 403) from error
        return str(name)
