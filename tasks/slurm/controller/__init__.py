"""The controller of the role slurm."""
