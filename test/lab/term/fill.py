"""fill.py files|jobs PLACE COUNT USER...: gives each user COUNT generated files or job records.

Files go straight into the brick PLACE, with the same ids on every server. Jobs are copies of the
recorded job PLACE and its step.
"""

import os
import pwd
import subprocess
import sys
import time
import uuid

TERM_S = 120 * 86400
BATCH = 50_000
WRITTEN = 1_790_000_000
MARIADB = "runuser -u slurm -- mariadb --defaults-file=/etc/cluster-os-accounting/mariadb.cnf -BN"


def handle(gfid):
    return f"{gfid.hex[:2]}/{gfid.hex[2:4]}/{gfid}"


def identify(path, account):
    """Returns where the brick keeps its link to this file."""
    gfid = uuid.uuid5(uuid.NAMESPACE_URL, path)
    os.setxattr(path, "trusted.gfid", gfid.bytes)
    os.chown(path, account.pw_uid, account.pw_gid)
    os.utime(path, (WRITTEN, WRITTEN))
    link = f".glusterfs/{handle(gfid)}"
    os.makedirs(os.path.dirname(link), 0o700, exist_ok=True)
    return link


def files(brick, count, users):
    os.chdir(brick)
    for account in map(pwd.getpwnam, users):
        home = f"home/{account.pw_name}"
        os.mkdir(f"{home}/term")
        parent = uuid.UUID(bytes=os.getxattr(home, "trusted.gfid"))
        os.symlink(f"../../{handle(parent)}/term", identify(f"{home}/term", account))
        for number in range(count):
            path = f"{home}/term/{number}.txt"
            with open(path, "w") as file:
                file.write(f"{path}\n" * 30)
            os.link(path, identify(path, account))


def query(statement):
    return subprocess.check_output([*MARIADB.split(), "slurm"], input=statement, text=True).strip()


def copies(table, changes, source):
    columns = [line.split()[0] for line in query(f"show columns from {table}").splitlines()]
    values = ", ".join(changes.get(column, f"model.`{column}`") for column in columns)
    return f"insert into {table} select {values} from {source};"


def jobs(model, count, users):
    cluster = query("select name from cluster_table")
    job_table, step_table = f"`{cluster}_job_table`", f"`{cluster}_step_table`"
    rows = query(f"select user, id_assoc from `{cluster}_assoc_table` where is_def and user != ''")
    associations = dict(map(str.split, rows.splitlines()))
    owners = [f"({n}, {pwd.getpwnam(u).pw_uid}, {associations[u]})" for n, u in enumerate(users)]
    row = query(f"select job_db_inx from {job_table} where id_job = {model}")
    first = max(10**6, int(query(f"select max(id_job) from {job_table}"))) + 1
    total = count * len(users)
    start = f"({int(time.time()) - TERM_S - 7200} + (seq - {first}) * {TERM_S} div {total})"
    end = f"{start} + 1 + crc32(seq) % 3600"
    changes = {
        # As SLURM's own: they rise with time, and have gaps.
        "job_db_inx": "seq * 65536 + crc32(seq) % 65536",
        "id_job": "seq",
        "id_user": "owner.uid",
        "id_group": "owner.uid",
        "id_assoc": "owner.association",
        "job_name": "concat('run-', crc32(seq) % 1000)",
        "work_dir": "concat('/shared/home/', owner.uid, '/term')",
        "user_sec": "crc32(seq) % 3600",
        "user_usec": "crc32(seq) % 1000000",
        **dict.fromkeys(["time_submit", "time_eligible", "time_start"], start),
        **dict.fromkeys(["time_end", "mod_time"], end),
    }
    for low in range(first, first + total, BATCH):
        numbers = f"seq_{low}_to_{min(low + BATCH, first + total) - 1}"
        source = f"{numbers} straight_join owner on n = seq % {len(users)} straight_join model"
        for table in (job_table, step_table):
            query(f"""
                create temporary table owner (n int primary key, uid int, association int);
                insert into owner values {", ".join(owners)};
                create temporary table model select * from {table} where job_db_inx = {row};
                {copies(table, changes, source)}
                delete from cluster_os.changed where job between {low << 16} and {(low + BATCH) << 16}""")


{"files": files, "jobs": jobs}[sys.argv[1]](sys.argv[2], int(sys.argv[3]), sys.argv[4:])
