"""Counts the primes below 600,000 with submitit, in one SLURM job on three nodes."""

import math
import socket

import submitit


def count_primes(start: int, stop: int) -> tuple[int, str]:
    if start < 2:
        raise ValueError("primes begin at 2")
    job = submitit.JobEnvironment()
    share = range(start + job.global_rank, stop, job.num_tasks)
    primes = sum(all(n % d for d in range(2, math.isqrt(n) + 1)) for n in share)
    return primes, socket.gethostname()


if __name__ == "__main__":
    executor = submitit.AutoExecutor(folder="submitit-logs")
    executor.update_parameters(nodes=3)
    counts, nodes = zip(*executor.submit(count_primes, 2, 600_000).results(), strict=True)
    print(sum(counts), "primes, counted on", *sorted(set(nodes)))

    executor.update_parameters(nodes=1)
    job = executor.submit(count_primes, 0, 10)
    print(f"job {job.job_id} failed:", job.exception())
