"""Who keeps an outdated mount from being replaced."""

import os
from pathlib import Path

import pytest

from ..controller import occupants

MOUNTED = "40 30 0:77 / /shared rw - fuse.glusterfs server:shared rw\n"


def add_process(proc, name, comm="sleep", namespace="pid:[1]", mounts=MOUNTED):
    (proc / name / "ns").mkdir(parents=True)
    (proc / name / "ns/pid").symlink_to(namespace)
    (proc / name / "comm").write_text(f"{comm}\n")
    (proc / name / "mountinfo").write_text(mounts)


@pytest.mark.parametrize(
    "process, uids, found",
    [
        ({}, [], ""),
        ({}, [os.getuid()], "5"),
        ({"comm": "slurmstepd"}, [], "5"),
        ({"namespace": "pid:[2]", "mounts": "9 8 0:77 /claims/a /data rw - fuse x rw"}, [], "5"),
        ({"namespace": "pid:[2]", "mounts": "9 8 0:7 / /data rw - tmpfs x rw"}, [os.getuid()], ""),
    ],
)
def test_users_jobs_and_containers_with_the_folder_count(tmp_path, process, uids, found):
    add_process(tmp_path, "self")
    add_process(tmp_path, "5", **process)
    assert occupants.find(Path("/shared"), uids, tmp_path) == found
