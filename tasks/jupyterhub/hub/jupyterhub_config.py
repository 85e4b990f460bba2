"""The hub's configuration."""

import os
from pathlib import Path

import assignment_pages
import browsers
import class_page
import entrance
import handout_pages
import job_pages
import overview
import rights
import saved_replies
import saved_work_page
import seat_page
import student_page
from certificate import CertificateHandler, has_retired_authority, is_issued_by_cluster
from cluster_hub import CancelHandler, ClusterSpawner
from course_requests import courses_of, courses_taken
from editor_page import EditorHandler
from help_pages import HelpHandler
from jupyterhub.handlers import default_handlers
from keys import KeysHandler
from logins import ClusterAuthenticator
from node import SETTINGS
from patient_proxy import PatientProxy
from restore_page import RestoreHandler

c = get_config()  # type: ignore[name-defined]  # noqa: F821

c.JupyterHub.bind_url = "https://0.0.0.0:8443"
c.JupyterHub.ssl_cert = c.JupyterHub.ssl_key = "/secret/tls.pem"
c.JupyterHub.proxy_class = PatientProxy
os.environ["NODE_OPTIONS"] = "--import /config/proxy/index.mjs"
c.JupyterHub.hub_bind_url = "http://0.0.0.0:8081"
c.JupyterHub.hub_connect_url = "http://10.43.0.80:8081"
c.JupyterHub.cookie_secret = bytes.fromhex(Path("/secret/cookie").read_text())
# Notebooks outlive the hub.
c.JupyterHub.cleanup_servers = False
# Each update of it is a write to etcd.
c.JupyterHub.activity_resolution = 300
c.JupyterHub.upgrade_db = True
saved_replies.install()
browsers.install()
c.JupyterHub.tornado_settings = browsers.SHIELD
default_handlers += entrance.HANDLERS
c.JupyterHub.allow_named_servers = True
c.JupyterHub.named_server_limit_per_user = 3

c.JupyterHub.template_vars = {
    "cluster_name": lambda _user: SETTINGS.get("name") or "Cluster-OS",
    "notice": lambda _user: SETTINGS.get("notice"),
    "offers_certificate": lambda _user: is_issued_by_cluster(),
    "has_retired_authority": lambda _user: has_retired_authority(),
}
c.JupyterHub.authenticator_class = ClusterAuthenticator
if oidc := SETTINGS.get("oidc"):
    c.JupyterHub.authenticator_class = "site_login.SiteAuthenticator"
    c.JupyterHub.template_vars["site_login"] = oidc.get("name", "your site's account")
if SETTINGS.get("domain_url"):
    c.JupyterHub.subdomain_host = SETTINGS["domain_url"]
    c.JupyterHub.cookie_host_prefix_enabled = True
default_handlers += [*overview.HANDLERS, ("/spawn-cancel", CancelHandler), ("/keys", KeysHandler)]
default_handlers += [(HelpHandler.ROUTE, HelpHandler), (r"/cluster\.crt", CertificateHandler)]
default_handlers += [*class_page.HANDLERS, *assignment_pages.HANDLERS, *student_page.HANDLERS]
default_handlers += [("/restore", RestoreHandler), ("/join", seat_page.JoinHandler)]
default_handlers += [*handout_pages.HANDLERS, *saved_work_page.HANDLERS, *job_pages.HANDLERS]
default_handlers += [("/editor", EditorHandler)]
c.JupyterHub.user_redirect_hook = handout_pages.from_git_pull
c.JupyterHub.template_vars |= {"courses": courses_of, "courses_taken": courses_taken}
c.JupyterHub.template_paths = ["/config/templates"]
c.JupyterHub.template_vars["group_note"] = rights.group_note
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
c.Spawner.cmd = ["/usr/local/lib/cluster-os-notebook/start"]
c.Spawner.disable_user_config = True
c.Spawner.default_url = "/lab"
# On an old PC, a class's servers import Jupyter side by side for minutes.
c.Spawner.http_timeout = 600
# A notebook may wait in a queue for a day, and so may a whole class.
c.Spawner.start_timeout = 86400
c.JupyterHub.concurrent_spawn_limit = 0
