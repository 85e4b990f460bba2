"""Counts the primes below 600,000 with Parsl workers in one SLURM job on three nodes."""

import socket

import parsl
from parsl.executors import HighThroughputExecutor
from parsl.launchers import SrunLauncher
from parsl.providers import SlurmProvider


@parsl.python_app
def count_primes(start: int, stop: int) -> tuple[int, str]:
    import math
    import socket

    if start < 2:
        raise ValueError("primes begin at 2")
    primes = sum(all(n % d for d in range(2, math.isqrt(n) + 1)) for n in range(start, stop))
    return primes, socket.gethostname()


if __name__ == "__main__":
    executor = HighThroughputExecutor(
        provider=SlurmProvider(nodes_per_block=3, launcher=SrunLauncher()),
        # Without an address, Parsl asks a service on the internet for one.
        address=socket.gethostbyname(socket.gethostname()),
    )
    with parsl.load(parsl.Config(executors=[executor])):
        parts = [count_primes(max(2, n), n + 50_000) for n in range(0, 600_000, 50_000)]
        counts, nodes = zip(*(part.result() for part in parts), strict=True)
        print(sum(counts), "primes, counted on", *sorted(set(nodes)))

        try:
            count_primes(0, 10).result()
        except ValueError as error:
            print("a task failed:", error)
