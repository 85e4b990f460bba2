"""What the roles of the pool share. Holders are the jobs that book cores for pods: decision 0053."""

from pathlib import Path

USER, NAME = "root", "notebooks"
# For squeue and scancel.
SELECTION = (f"--user={USER}", f"--name={NAME}")
# Each one that runs on this node leaves a file here, named by its job id.
MARKS = Path("/run/cluster-os-slurm.holders")
# While it exists, this node keeps a share for pods. cluster-os-slurm takes the node's size from that.
KEPT = Path("/var/lib/cluster-os-pool/kept-v1")
