"""Dumps, loads and standbys, on MariaDB servers of the test's own."""

import ctypes
import gzip
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from cluster_os.system import Failure

from ..controller import changes, client, common, database, difference, dumps, parts, standby, usage
from ..controller.client import query

PLAIN = b"""create table `a-b_job_table` (job_db_inx bigint unsigned auto_increment primary key);
insert into `a-b_job_table` values (7);
create table unnumbered_job_table (job_db_inx bigint unsigned primary key);"""
TABLES = """use slurm;
create table c_job_table (id bigint auto_increment primary key, name blob, at timestamp null);
create table c_step_table (id bigint, name text, cpu double, primary key (id, name(9)));
create table user_table (id int auto_increment primary key, name varchar(20) unique);
create table keyless (n int);
insert into c_job_table select seq, concat(md5(seq), 0x00ff0a2c0a27), null from seq_1_to_2000;
insert into c_step_table select seq, 'ü),\\n(; --', 1e0 / seq from seq_1_to_2000;
insert into user_table (name) values ('ada'), ('bob');
insert into keyless values (1), (1), (null);"""
CHANGES = """use slurm;
delete from c_job_table where id < 30 or id = 2000;
update c_job_table set at = '2030-03-31 02:30' where id = 900;
insert into c_step_table values (5, 'batch', null);
delete from user_table where name = 'ada';
update user_table set name = 'ada' where name = 'bob';
insert into keyless values (1);"""
SCRIPTS = """create table slurm.c_job_script_table (hash_inx int auto_increment primary key,
    batch_script longtext charset utf8mb4, last_used timestamp default now(), script_hash int unique)"""
STATE = common.STATE
MODULES = (changes, client, database, dumps, standby, usage)


class Node:
    """The modules' paths lead into its folder while it is `entered`."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.dump = folder, folder / "dump/slurm-v1.sql.gz"
        self.dump.parent.mkdir(parents=True)
        (folder / "cnf").write_text(
            f"[client-server]\nsocket={folder}/sock\nskip_ssl\n"
            f"[mariadbd]\ndatadir={folder}/db\nuser={folder.owner()}\nskip_networking\n"
            "skip_grant_tables\ninnodb_log_file_size=4M\ninnodb_flush_method=nosync\n"
        )

    @contextmanager
    def entered(self) -> Iterator[None]:
        with pytest.MonkeyPatch.context() as patch:
            for module in MODULES:
                for name, value in list(vars(module).items()):
                    for top in (STATE, common.RUN):
                        if isinstance(value, Path) and value.is_relative_to(top):
                            patch.setattr(module, name, self.folder / value.relative_to(top))
                patch.setattr(module, "OPTIONS", f"--defaults-file={self.folder}/cnf", False)
            # Without grants, MariaDB needs none of the tables of mariadb-install-db.
            patch.setattr(database, "run", lambda _: (self.folder / "db").mkdir())
            patch.setattr(parts, "PART_BYTES", 2048)
            patch.setattr(standby, "MIN_BYTES", 50_000)
            patch.setattr(standby, "SPARE_BYTES", 0)
            yield

    @contextmanager
    def leading(self, after: "Node | None" = None) -> Iterator[None]:
        if after:
            shutil.copytree(after.dump.parent, self.dump.parent, dirs_exist_ok=True)
        with self.entered():
            database.prepare()
            with standby.running_server():
                database.load()
                yield

    def follow(self, leader: "Node") -> None:
        def unpack() -> None:
            shutil.copytree(leader.dump.parent, standby.INCOMING)

        with self.entered(), pytest.MonkeyPatch.context() as patch:
            patch.setattr(standby, "unpack", unpack)
            standby.follow()


@pytest.fixture
def nodes() -> Iterator[tuple[Node, Node]]:
    with tempfile.TemporaryDirectory() as top:
        yield Node(Path(top, "a")), Node(Path(top, "b"))


def content() -> bytes:
    """By another way than the code under test."""
    return subprocess.check_output(["mariadb-dump", client.OPTIONS, "--compact", "slurm"])


def lead_and_dump(node: Node, statements: str) -> bytes:
    with node.leading():
        query(statements)
        dumps.dump(is_urgent=True)
        return content()


def test_a_plain_dump_loads_with_the_later_rows_and_leaves_room_for_lost_ones(
    nodes: tuple[Node, Node],
) -> None:
    node = nodes[0]
    node.dump.write_bytes(gzip.compress(PLAIN))
    node.dump.with_name("recent-v1.sql").write_text("replace into `a-b_job_table` values (7), (8);")
    with node.leading():
        query("insert into slurm.`a-b_job_table` values ()")
        rows = query("select group_concat(job_db_inx) from slurm.`a-b_job_table`")
        assert rows == "7,8,1000009"


def test_a_failover_loads_only_the_changes_and_so_does_the_way_back(
    nodes: tuple[Node, Node], capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(database, "SKIPPED_ROWS", 0)
    first, second = nodes
    lead_and_dump(first, TABLES)
    second.follow(first)
    assert capsys.readouterr().out == "loaded the dump\n"
    expected = lead_and_dump(first, CHANGES)
    with (
        first.dump.open("rb") as new,
        (second.folder / "db" / database.HELD.name).open("rb") as old,
    ):
        sql = b"".join(difference.statements(parts.Dump(old), parts.Dump(new)))
    assert len(sql) < 5000
    second.follow(first)
    with first.leading():
        query("insert into slurm.user_table (name) values ('not dumped')")
    # Its own dump is older than its database.
    first.follow(first)
    assert capsys.readouterr().out == ""
    with second.leading(after=first):
        assert content() == expected
    expected = lead_and_dump(second, "delete from slurm.c_step_table where id > 1990")
    first.follow(second)
    assert b"not dumped" in gzip.decompress((first.folder / database.REPLACED.name).read_bytes())
    with first.leading(after=second):
        assert content() == expected
    assert capsys.readouterr().out == "loaded the dump's changes\n" * 3


def test_other_tables_and_a_damaged_database_are_loaded_whole(
    nodes: tuple[Node, Node], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(database, "SKIPPED_ROWS", 0)
    first, second = nodes
    lead_and_dump(first, TABLES)
    second.follow(first)
    expected = lead_and_dump(first, "alter table slurm.c_job_table add column more int")
    (second.folder / "db/ibdata1").write_text("damaged")
    with pytest.raises(Failure, match="MariaDB does not start"):
        second.follow(first)
    assert (second.folder / standby.STANDBY_FAILURE.name).exists()
    second.follow(first)
    assert not (second.folder / standby.STANDBY_FAILURE.name).exists()
    expected = lead_and_dump(first, "drop table slurm.keyless")
    with second.leading(after=first):
        assert content() == expected


def test_new_accounts_spare_the_dump_and_count_until_the_next(nodes: tuple[Node, Node]) -> None:
    first, second = nodes
    with first.leading():
        query(TABLES)
        dumps.dump_accounts()
        whole = first.dump.read_bytes()
        query(CHANGES)
        dumps.dump_accounts()
    assert first.dump.read_bytes() == whole
    with second.leading(after=first):
        found = "select count(*) from slurm.c_job_table; select id, name from slurm.user_table"
        assert query(found).split() == ["2000", "2", "ada"]
        query("update slurm.user_table set name = 'eve'")
        dumps.dump_accounts()
        query("update slurm.user_table set name = 'by hand'")
        dumps.dump(is_urgent=True)
    with first.leading(after=second):
        assert query("select name from slurm.user_table").strip() == "by hand"


def test_the_list_of_changes_is_complete_after_a_restart_and_a_failover(
    nodes: tuple[Node, Node],
) -> None:
    first, second = nodes
    listed = "select group_concat(job, '.', step order by job) from cluster_os.changed"
    lead_and_dump(
        first,
        """use slurm;
        create table c_job_table (job_db_inx bigint primary key, mod_time bigint, time_end bigint);
        create table c_step_table (job_db_inx bigint, id_step int, time_start int, time_end int);
        insert into c_job_table values (1, 9, 9), (2, 9, 0), (3, unix_timestamp(), 0);""",
    )
    with first.leading():
        query("update slurm.c_job_table set time_end = 10 where job_db_inx = 2")
        query("insert into slurm.c_step_table values (4, -5, 9, 10)")
        assert query(listed) == "2.0,3.0,4.-5"
        query("update cluster_os.changed set at = 9 where job = 3")
        dumps.dump(is_urgent=True)
        assert query(listed) == "2.0,4.-5"
    assert b"cluster_os" not in gzip.decompress(first.dump.read_bytes())
    first.dump.with_name("recent-v1.sql").write_text("replace into c_job_table values (5, 9, 9);")
    with second.leading(after=first):
        assert query(listed) == "5.0"


def test_usage_counts_new_running_and_late_records_once(
    nodes: tuple[Node, Node], monkeypatch: pytest.MonkeyPatch
) -> None:
    now, day = 2_000_000_000, 86400
    monkeypatch.setattr("time.time", lambda: now)

    def add(start: int, end: int) -> dict[str, int]:
        query(f"insert into slurm.c_job_table values (1, '1=2', 3, {start}, {end}, 0, 0, 'x')")
        return {key: usage.sums()["ada"][key] for key in ("jobs", "cpu")}

    with nodes[0].leading():
        query("""use slurm;
            create table cluster_table select 'c' name, 0 deleted;
            create table tres_table (id int, type text, name text);
            create table c_assoc_table select 1 id_assoc, 'ada' user;
            create table c_job_table (id_assoc int, tres_alloc text, state int, time_start bigint,
                time_end bigint, time_suspended int, deleted int, job_name text)""")
        assert add(now - 31 * day, now - 30 * day + 10) == {"jobs": 1, "cpu": 20}
        assert add(now - 50, now - 20) == {"jobs": 2, "cpu": 80}
        assert add(now - 100, 0) == {"jobs": 3, "cpu": 280}
        assert add(now - day, now - day + 1000) == {"jobs": 4, "cpu": 2280}
        query("update slurm.c_job_table set time_end = time_start + 100 where time_end = 0")
        now += usage.RENEW_S
        usage.sum_earlier_jobs()
        assert usage.sums()["ada"] == {"jobs": 3, "cpu": 2260, "gpu": 0}


def test_a_large_script_is_replaced_by_a_note_also_after_a_failover(
    nodes: tuple[Node, Node],
) -> None:
    first, second = nodes
    table = "slurm.c_job_script_table"
    lead_and_dump(first, SCRIPTS)
    for node, after in ((first, None), (first, None), (second, first)):
        with node.leading(after):
            query(f"""replace into {table} (hash_inx, batch_script) values
                (1, repeat('a', 65536)), (2, repeat('a', 65537)), (3, null), (4, null);
                update {table} set batch_script = repeat('ü', 40000) where hash_inx = 3""")
            kept, *large, none = query(f"select batch_script from {table}").splitlines()
            assert (kept, none) == ("a" * 65536, "NULL")
            assert large == 2 * ["# The history keeps no script of more than 64 KiB."]


def inserted_ids(node, statements):
    """As slurmdbd's client library gives them. The command `mariadb` shows none."""
    library = ctypes.CDLL("libmariadb.so.3")
    library.mysql_init.restype = library.mysql_real_connect.restype = ctypes.c_void_p
    connection = ctypes.c_void_p(library.mysql_init(None))
    place = b"slurm", 0, bytes(node.folder / "sock")
    assert library.mysql_real_connect(connection, None, None, None, *place, ctypes.c_ulong())
    for statement in statements:
        assert library.mysql_query(connection, statement.encode()) == 0
        yield library.mysql_insert_id(connection)
    library.mysql_close(connection)


def test_jobs_with_one_script_in_one_second_all_get_its_number(nodes: tuple[Node, Node]) -> None:
    first, _ = nodes
    lead_and_dump(first, SCRIPTS)
    note_use = """insert into c_job_script_table (script_hash) values (5) on duplicate key
        update last_used = values(last_used), hash_inx = last_insert_id(hash_inx)"""
    with first.leading():
        ids = list(inserted_ids(first, ["set timestamp = 1800000000", *4 * [note_use]]))
    assert ids[1:] == [1, 1, 1, 1]
