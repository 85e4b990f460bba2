"""Appends lines of many sizes to one file by each of its paths at once. Prints what has arrived."""

import mmap
import multiprocessing
import os
import sys

SIZES = [200] * 150 + [4096, 5000, 65536, 120 * 1024] * 10


def line_of(writer, size):
    return str(writer).encode() * (size - 1) + b"\n"


def append(writer, path):
    # As `>>` opens a file, and as "a+" does.
    file = os.open(path, os.O_APPEND | os.O_CREAT | (os.O_RDWR if writer % 2 else os.O_WRONLY))
    for size in SIZES:
        assert os.write(file, line_of(writer, size)) == size


paths = [path for path in sys.argv[1:] for _ in range(2)]
with open(paths[0], "ab"), open(paths[0], "rb") as follower:
    with multiprocessing.get_context("fork").Pool(len(paths)) as pool:
        writing = pool.starmap_async(append, enumerate(paths), 1)
        followed = b""
        while not writing.ready():
            followed += follower.read()
            writing.wait(0.05)
        writing.get()
    followed += follower.read()
with open(paths[-1], "a+b") as file:
    arrived = mmap.mmap(file.fileno(), 0)[:]
sent = [line_of(writer, size) for writer in range(len(paths)) for size in SIZES]
if sorted(arrived.splitlines(keepends=True)) != sorted(sent):
    print("torn")
else:
    print("whole" if followed == arrived else "a reader saw other lines")
