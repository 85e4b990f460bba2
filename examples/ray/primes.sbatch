#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=1 --cpus-per-task=1 --mem=3G --constraint=env_ray
module load ray

# Jobs that share a node each need their own ports.
port=$((10000 + SLURM_JOB_ID % 50 * 200))
head=$(hostname --ip-address)
each=(--block --num-cpus="$SLURM_CPUS_PER_TASK" --object-store-memory=200000000
  --dashboard-agent-listen-port=$((port + 2)) --min-worker-port=$((port + 3)) --max-worker-port=$((port + 199)))

srun -o ray-%J.out --nodes=1 --ntasks=1 --nodelist="$SLURMD_NODENAME" \
  ray start --head --node-ip-address="$head" \
  --port=$port --ray-client-server-port=$((port + 1)) --include-dashboard=false "${each[@]}" &
until ray status --address="$head:$port" 2>&1 | grep -q CPU; do kill -0 $! || exit; sleep 2; done
others=$((SLURM_NNODES - 1))
srun -o ray-%J.out --nodes=$others --ntasks=$others --exclude="$SLURMD_NODENAME" \
  ray start --address="$head:$port" "${each[@]}" &

RAY_ADDRESS=$head:$port python primes.py
