#!/bin/bash
# In a copy of this folder in your home: make && sbatch pi.sbatch
#SBATCH --job-name=pi --nodes=3 --ntasks-per-node=1 --time=5
set -e
srun ./pi-c
srun ./pi-fortran
