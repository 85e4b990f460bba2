"""Loading a dump, into a MariaDB of the test's own."""

import gzip
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from ..controller import database

SERVER = "/usr/sbin/mariadbd"
DUMP = b"""create table `a-b_job_table` (job_db_inx bigint unsigned auto_increment primary key);
insert into `a-b_job_table` values (7);
create table unnumbered_job_table (job_db_inx bigint unsigned primary key);"""


@pytest.fixture
def server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    if not (shutil.which(SERVER) and shutil.which("mariadb")):
        pytest.skip("MariaDB is not installed")
    (tmp_path / "cnf").write_text(f"[client-server]\nsocket={tmp_path}/sock\nskip_ssl\n")
    monkeypatch.setattr(database, "OPTIONS", f"--defaults-file={tmp_path}/cnf")
    monkeypatch.setattr(database, "RUN", tmp_path)
    for name in ("DUMP", "DUMP_TOKEN", "OWN_TOKEN", "LOADED", "RECENT"):
        monkeypatch.setattr(database, name, tmp_path / name)
    argv = [SERVER, database.OPTIONS, f"--datadir={tmp_path}", f"--user={tmp_path.owner()}"]
    argv += ["--skip-networking", "--skip-grant-tables", "--innodb-log-file-size=4M"]
    with subprocess.Popen(argv, stderr=subprocess.PIPE, text=True) as process:
        assert any("ready for connections" in line for line in process.stderr or [])
        yield
        process.kill()


def test_a_job_after_a_load_takes_no_row_number_of_a_job_that_the_dump_lacks(server: None) -> None:
    database.DUMP.write_bytes(gzip.compress(DUMP))
    database.load()
    database.load()
    insert = "insert into slurm.`a-b_job_table` values (); select last_insert_id()"
    assert database.query(insert) == "1000008"


def test_a_load_adds_the_rows_that_came_after_the_dump(server: None) -> None:
    database.DUMP.write_bytes(gzip.compress(DUMP))
    database.RECENT.write_text("replace into `a-b_job_table` values (7), (8);")
    database.load()
    assert database.query("select group_concat(job_db_inx) from slurm.`a-b_job_table`") == "7,8"
