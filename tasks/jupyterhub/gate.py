"""The program of cluster-os-jupyterhub-gate.service."""

from pathlib import Path

from cluster_os.launch import launch

launch(Path(__file__).resolve().parent / "controller/gate.py")
