"""Starts the proxy with its guard. JupyterHub gives it 10 s, which a slow PC misses while it boots."""

import os
from pathlib import Path

from browsers import COOKIE
from cluster_hub import START_S
from jupyterhub.httpclient import fetch
from jupyterhub.objects import Server
from jupyterhub.proxy import ConfigurableHTTPProxy
from tornado.ioloop import PeriodicCallback

GUARD = f"--import={Path(__file__).parent}/proxy/guard.mts"


class PatientProxy(ConfigurableHTTPProxy):
    async def start(self) -> None:
        others = os.environ.get("NODE_OPTIONS", "").replace(GUARD, "")
        os.environ.update(
            NODE_OPTIONS=f"{others} {GUARD}",
            HUB_API=f"http://127.0.0.1:{self.hub.port}/hub/api",
            HUB_ORIGIN=self.app.subdomain_host.rstrip("/"),
            HUB_LOGIN_COOKIE=COOKIE,
        )
        try:
            await super().start()
        except TimeoutError:
            for url in (self.public_url, self.api_url):
                await Server.from_url(url).wait_up(START_S)
            watch = PeriodicCallback(self.check_running, 1000 * self.check_running_interval)
            self._check_running_callback = watch
            watch.start()
        # It fails for a proxy without the guard, which then gets no routes.
        await self.recheck()

    async def recheck(self) -> None:
        """Returns when the connections that have lost their right are closed."""
        headers = {"Authorization": f"token {self.auth_token}"}
        await fetch(f"{self.api_url}/api/recheck", method="POST", headers=headers)
