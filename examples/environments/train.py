"""Fits a line with data-parallel PyTorch, one rank for each SLURM task. See train.sbatch."""

import os
import socket

import torch
from torch import distributed, nn

STEPS = 50

rank, size = int(os.environ["SLURM_PROCID"]), int(os.environ["SLURM_NTASKS"])
distributed.init_process_group("gloo", rank=rank, world_size=size)
torch.manual_seed(rank)
inputs = torch.randn(256, 1)
model = nn.parallel.DistributedDataParallel(nn.Linear(1, 1))
optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
for _ in range(STEPS):
    optimizer.zero_grad()
    loss = nn.functional.mse_loss(model(inputs), 3 * inputs + 2)
    loss.backward()
    optimizer.step()
weight, bias = (parameter.item() for parameter in model.parameters())
print(f"rank {rank} on {socket.gethostname()}: y = {weight:.2f} x + {bias:.2f}")
distributed.destroy_process_group()
