"""Fits a line with data-parallel PyTorch, and resumes from its checkpoint. See train.sbatch."""

import os
import socket
import sys
from pathlib import Path

import torch
from torch import distributed, nn

STEPS = int(sys.argv[1]) if len(sys.argv) > 1 else 500
SAVE_EVERY = 100
# A requeued job keeps its id.
CHECKPOINT = Path(f"checkpoint-{os.environ['SLURM_JOB_ID']}.pt")

distributed.init_process_group("gloo")
rank, size = distributed.get_rank(), distributed.get_world_size()
torch.manual_seed(0)
model = nn.parallel.DistributedDataParallel(nn.Linear(1, 1))
optimizer = torch.optim.Adam(model.parameters(), lr=0.05)

done = 0
if CHECKPOINT.exists():
    saved = torch.load(CHECKPOINT)
    model.load_state_dict(saved["model"])
    optimizer.load_state_dict(saved["optimizer"])
    done = saved["step"]
    print(f"rank {rank} resumes after step {done}")

for step in range(done + 1, STEPS + 1):
    # Each batch depends only on the step and the rank, so a resumed run sees the same data.
    torch.manual_seed(step * size + rank)
    inputs = torch.randn(256, 1)
    targets = 3 * inputs + 2 + 0.01 * torch.randn(256, 1)
    optimizer.zero_grad()
    nn.functional.mse_loss(model(inputs), targets).backward()
    optimizer.step()
    if rank == 0 and step % SAVE_EVERY == 0:
        state = {"model": model.state_dict(), "optimizer": optimizer.state_dict(), "step": step}
        # If the node dies while it writes, the last checkpoint is still whole.
        torch.save(state, CHECKPOINT.with_suffix(".new"))
        CHECKPOINT.with_suffix(".new").replace(CHECKPOINT)
        print(f"saved step {step}")

weight, bias = (parameter.item() for parameter in model.parameters())
print(f"rank {rank} on {socket.gethostname()}: y = {weight:.2f} x + {bias:.2f}")
if rank == 0:
    print(f"weights: {weight} {bias}")
distributed.destroy_process_group()
