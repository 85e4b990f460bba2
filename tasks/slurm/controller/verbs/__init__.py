"""The decisions of cluster-os-slurm. The playbook copies them to each host, which may have no package.

Of the other modules they may import only those in `slurm_program_files` in vars.yml.
"""
