"""Counts the primes below 600,000 with Dask workers in three SLURM jobs."""

import math
import socket

from dask.distributed import Client
from dask_jobqueue import SLURMCluster


def count_primes(start: int, stop: int) -> tuple[int, str]:
    if start < 2:
        raise ValueError("primes begin at 2")
    primes = sum(all(n % d for d in range(2, math.isqrt(n) + 1)) for n in range(start, stop))
    return primes, socket.gethostname()


if __name__ == "__main__":
    # Dask has no defaults for the size of a job.
    with SLURMCluster(cores=1, memory="1GB") as cluster, Client(cluster) as client:
        cluster.scale(jobs=3)
        client.wait_for_workers(3)
        parts = [
            client.submit(count_primes, max(2, n), n + 50_000) for n in range(0, 600_000, 50_000)
        ]
        counts, nodes = zip(*client.gather(parts), strict=True)
        print(sum(counts), "primes, counted on", *sorted(set(nodes)))

        try:
            client.submit(count_primes, 0, 10).result()
        except ValueError as error:
            print("a task failed:", error)
