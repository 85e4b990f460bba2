import os

import pytest
from cluster_os.retained import Retained, used_bytes


@pytest.mark.parametrize(("mib", "free", "count"), [(100, 19, 1), (100, 20, 0), (300, 1, 0)])
def test_it_warns_where_the_disk_is_low_and_deleting_would_help(
    tmp_path, monkeypatch, mib, free, count
):
    (tmp_path / "old").write_bytes(os.urandom(2**21))
    disk = os.statvfs_result((2**20, 2**20, mib, free, free, 9, 9, 9, 0, 255))
    monkeypatch.setattr("os.statvfs", lambda _: disk)
    warning = {"what": "files hold 2.0 MiB of a disk that is over 80 % full", "fix": "wait"}
    assert (
        Retained("files", "wait").check(tmp_path, lambda: used_bytes(tmp_path)) == [warning] * count
    )
