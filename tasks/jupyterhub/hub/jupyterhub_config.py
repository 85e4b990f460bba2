"""The hub's configuration."""

from pathlib import Path

from cluster_hub import SETTINGS, ClusterAuthenticator, ClusterSpawner

c = get_config()  # type: ignore[name-defined]  # noqa: F821

c.JupyterHub.bind_url = "https://0.0.0.0:8443"
c.JupyterHub.ssl_cert = c.JupyterHub.ssl_key = "/secret/tls.pem"
c.JupyterHub.hub_bind_url = "http://0.0.0.0:8081"
c.JupyterHub.hub_connect_url = "http://10.43.0.80:8081"
c.JupyterHub.cookie_secret = bytes.fromhex(Path("/secret/cookie").read_text())
# Notebooks outlive the hub.
c.JupyterHub.cleanup_servers = False
# Each update of it is a write to etcd.
c.JupyterHub.activity_resolution = 300
c.JupyterHub.upgrade_db = True
c.JupyterHub.allow_named_servers = True
c.JupyterHub.named_server_limit_per_user = 3

c.JupyterHub.authenticator_class = ClusterAuthenticator
c.Authenticator.allow_all = True
c.Authenticator.admin_users = set(SETTINGS["admins"])

c.JupyterHub.services = [{"name": "selftest", "api_token": Path("/secret/selftest").read_text()}]
c.JupyterHub.load_roles = [
    {
        "name": "selftest",
        "services": ["selftest"],
        "scopes": ["admin:users", "admin:servers", "access:servers"],
    }
]

c.JupyterHub.spawner_class = ClusterSpawner
c.Spawner.env_keep = []
c.Spawner.start_timeout = c.Spawner.http_timeout = 300
# JupyterLab would ask the internet for news, updates and extensions.
c.Spawner.args = [
    "--LabApp.news_url=None",
    "--LabApp.extension_manager=readonly",
    "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate",
]
