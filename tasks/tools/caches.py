"""The program of cluster-os-caches.service."""

from pathlib import Path

from cluster_os.launch import launch

launch(Path(__file__).resolve().parent / "controller/caches.py")
