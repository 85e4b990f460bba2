#!/bin/bash
#SBATCH --array=1-3 --mem=2G --constraint=env_pytorch&data_smollm --output=answer-%a.out
module load pytorch
python answer.py "$SLURM_ARRAY_TASK_ID"
