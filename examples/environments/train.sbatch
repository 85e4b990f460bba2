#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=1 --constraint=env_pytorch
module load pytorch
export MASTER_ADDR=$SLURMD_NODENAME MASTER_PORT=$((20000 + SLURM_JOB_ID % 10000))
# Over the mesh.
export GLOO_SOCKET_IFNAME=cos0
srun python train.py
