"""Answers one request about a course's files. The gate runs it as the user who asks."""

from pathlib import Path

from cluster_os.launch import launch

launch(Path(__file__).with_name("cluster_course"))
