"""Evaluates each line of stdin, and answers with one line of JSON: the result, or the error's text."""

import fcntl
import json
import mmap
import os
import sqlite3
import sys
import time

descriptors = {}


def read(name):
    with open(name) as file:
        return file.read()


def write(name, text, mode="w"):
    with open(name, mode) as file:
        file.write(text)


def kept_open(name):
    if name not in descriptors:
        descriptors[name] = os.open(name, os.O_RDWR)
    return descriptors[name]


def mapped(name, text=""):
    with open(name, "r+b") as file, mmap.mmap(file.fileno(), 0) as memory:
        if text:
            memory[:] = text.encode()
            memory.flush()
        return memory[:].decode()


def add_one(name, lock, stays_open, times):
    for _ in range(times):
        file = kept_open(name) if stays_open else os.open(name, os.O_RDWR)
        getattr(fcntl, lock)(file, fcntl.LOCK_EX)
        os.pwrite(file, b"%08d" % (int(os.pread(file, 8, 0) or 0) + 1), 0)
        getattr(fcntl, lock)(file, fcntl.LOCK_UN)
        if not stays_open:
            os.close(file)


def append_lines(name, lock, stays_open, times):
    for _ in range(1 if stays_open else times):
        with open(name, "ab", buffering=0) as file:
            for _ in range(times if stays_open else 1):
                if lock:
                    getattr(fcntl, lock)(file, fcntl.LOCK_EX)
                file.write(b"line\n")
                if lock:
                    getattr(fcntl, lock)(file, fcntl.LOCK_UN)
                time.sleep(0.002)


def sql(name, statement, times=1):
    database = sqlite3.connect(name, timeout=120, isolation_level=None)
    rows = [database.execute(statement).fetchone() for _ in range(times)]
    database.close()
    return rows[-1]


for line in sys.stdin:
    try:
        answer = {"value": eval(line)}
    except (OSError, sqlite3.Error) as error:
        answer = {"error": str(error)}
    print(json.dumps(answer), flush=True)
