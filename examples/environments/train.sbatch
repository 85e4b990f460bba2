#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=1 --mem=1G --constraint=env_pytorch
module load pytorch
# Jobs that share a node each need their own port.
endpoint=$(hostname --ip-address):$((20000 + SLURM_JOB_ID % 10000))
srun torchrun --nnodes="$SLURM_NNODES" --nproc-per-node=1 \
  --rdzv-backend=c10d --rdzv-id="$SLURM_JOB_ID" --rdzv-endpoint="$endpoint" train.py "$@"
