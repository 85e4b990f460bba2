"""JupyterHub gives its proxy 10 s to start, which a slow PC misses while it boots."""

from cluster_hub import START_S
from jupyterhub.objects import Server
from jupyterhub.proxy import ConfigurableHTTPProxy
from tornado.ioloop import PeriodicCallback


class PatientProxy(ConfigurableHTTPProxy):
    async def start(self) -> None:
        try:
            await super().start()
        except TimeoutError:
            for url in (self.public_url, self.api_url):
                await Server.from_url(url).wait_up(START_S)
            watch = PeriodicCallback(self.check_running, 1000 * self.check_running_interval)
            self._check_running_callback = watch
            watch.start()
