"""The role accounting: SLURM's database, its dump, and the accounts in it."""
