"""The configuration of a notebook server that the hub has started."""

import json
import os
import site
from importlib import import_module
from pathlib import Path

c = get_config()  # type: ignore[name-defined]  # noqa: F821

ENVIRONMENTS = Path("/run/cluster-os-environments/roles.json")
HERE = Path(__file__).parent
RUNTIME = os.environ.get("JUPYTER_RUNTIME_DIR", "")
# An empty object, after the proxy has passed it through str.format.
NO_GALLERY = {"EXTENSIONS_GALLERY": "{{}}"}
# Where "Open in Browser" leads. VS Code replaces {{port}}, and its own proxy is off.
PORTS = {"VSCODE_PROXY_URI": "{base_url}proxy/{{{{port}}}}/"}

site.addsitedir(str(HERE))
c.ServerApp.jpserver_extensions = {"cluster_notebook": True}
c.ServerApp.kernel_spec_manager_class = "cluster_kernels.KernelSpecs"
c.ServerApp.kernel_manager_class = "cluster_kernels.Kernels"
c.ServerApp.contents_manager_class = "cluster_course_files.CourseContents"
c.ServerApp.kernel_websocket_connection_class = "cluster_memory.KernelConnection"
# cluster_deleting.py has the trash. With Jupyter's own, the menu would have no entry Delete.
c.FileContentsManager.delete_to_trash = False

# JupyterLab would ask the internet for news, updates and extensions.
c.LabApp.news_url = None
c.LabApp.extension_manager = "readonly"
c.LabApp.check_for_updates_class = "jupyterlab.NeverCheckForUpdate"
# It would run npm, which looks for updates.
c.LanguageServerManager.autodetect = False

c.ResourceUseDisplay.track_cpu_percent = True
c.ResourceUseDisplay.enable_prometheus_metrics = False

# Every user of a node can connect to a TCP port there. A pod has its ports to itself.
if "CLUSTER_OS_JOB" in os.environ:
    c.KernelManager.transport = "ipc"

c.ServerProxy.non_service_rewrite_response = import_module("cluster_ports").keep_redirect
if prefix := json.loads(ENVIRONMENTS.read_text()).get("vscode", {}).get("prefix"):
    c.ServerProxy.servers = {
        "vscode": {
            "command": [
                str(HERE / "vscode"),
                prefix,
                f"--config={RUNTIME}/vscode.yaml",
                f"--session-socket={RUNTIME}/vscode",
                # Only this user can open it, and this server checks the login.
                "--socket={unix_socket}",
                "--auth=none",
                "--disable-telemetry",
                "--disable-update-check",
                "--disable-getting-started-override",
                "--disable-proxy",
                ".",
            ],
            "environment": PORTS | ({} if "CLUSTER_OS_MARKETPLACE" in os.environ else NO_GALLERY),
            "unix_socket": True,
            "timeout": 180,
            "launcher_entry": {"title": "VS Code", "icon_path": str(HERE / "editor.svg")},
        }
    }
