"""Counts the primes below 600,000 with Ray tasks on all nodes of a job. See primes.sbatch."""

import math
import os
import socket
import time

import ray


@ray.remote(scheduling_strategy="SPREAD")
def count_primes(numbers: list[int]) -> tuple[int, str]:
    primes = sum(all(n % d for d in range(2, math.isqrt(n) + 1)) for n in numbers)
    return primes, socket.gethostname()


ray.init()
while len(ray.nodes()) < int(os.environ["SLURM_JOB_NUM_NODES"]):
    time.sleep(1)
parts = [list(range(max(2, n), n + 50_000)) for n in range(0, 600_000, 50_000)]
counts, nodes = zip(*ray.get([count_primes.remote(part) for part in parts]), strict=True)
print(sum(counts), "primes, counted on", *sorted(set(nodes)))
