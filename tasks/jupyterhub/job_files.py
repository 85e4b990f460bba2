"""Answers one request about a job's files. The gate runs it as the user who asks."""

import sys
from pathlib import Path

from cluster_os.launch import launch

# For the choice of the default kernel, which it shares with the notebooks' servers.
sys.path.append(str(Path(__file__).with_name("notebook")))
launch(Path(__file__).with_name("cluster_job"))
