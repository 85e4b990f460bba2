"""A list of the jobs and steps that have changed lately, so that ../commit need not read them all.

Triggers fill it. It is rebuilt at each start of MariaDB, and is in no dump. Other triggers keep
large scripts out of the history.
"""

from .client import query
from .common import DUMP, RUN, write

# It names the tables for which the list is complete.
TRACKED = RUN / "tracked"
# More than ../commit looks back before a dump's time.
MARGIN_S = 60
# By kind of table: the step of a row, and whether it has changed since a time.
KINDS = {
    "job": ("0", "mod_time >= {0} or time_end >= {0}"),
    "step": ("id_step", "time_start >= {0} or time_end >= {0}"),
}
EVENTS = ("insert", "update")
# SLURM takes scripts of 4 MiB, of which 64 could make the dump too large to copy.
MAX_SCRIPT_KIB = 64
KEPT_SCRIPT = f"""if(length(new.batch_script) > {MAX_SCRIPT_KIB * 1024},
    '# The history keeps no script of more than {MAX_SCRIPT_KIB} KiB.', new.batch_script)"""
# slurmdbd gets the number of a known script by updating its time. With a trigger, MariaDB returns
# that only if the row changes, so the same script in the same second would stop all records.
CHANGED_TIME = "new.last_used - interval (new.last_used = old.last_used) second"
SCRIPT_CHANGES = {
    "insert": f"new.batch_script = {KEPT_SCRIPT}",
    "update": f"new.batch_script = {KEPT_SCRIPT}, new.last_used = {CHANGED_TIME}",
}


def names(statement: str) -> list[str]:
    return [name.replace("`", "``") for name in query(statement).splitlines()]


def tables_with(column: str) -> list[str]:
    return names(
        "select table_name from information_schema.columns"
        f" where table_schema = 'slurm' and column_name = '{column}'"
    )


def untrack() -> None:
    TRACKED.unlink(missing_ok=True)
    own = names(
        "select trigger_name from information_schema.triggers"
        " where trigger_schema = 'slurm'"
        " and action_statement rlike 'cluster_os.changed|The history keeps no script'"
    )
    drops = "".join(f"drop trigger slurm.`{name}`;" for name in own)
    query(f"{drops} drop database if exists cluster_os")


def track(has_changes: bool) -> None:
    """Only while slurmdbd has no transaction. `has_changes`: the dump may lack some rows already."""
    untrack()
    found = tables_with("job_db_inx")
    # Aria locks no rows, so the list cannot bring slurmdbd into a deadlock.
    sql = """create database cluster_os; create table cluster_os.changed
        (job bigint unsigned, step bigint, at bigint, primary key (job, step))
        engine = Aria transactional = 0;"""
    for kind, (step, is_recent) in KINDS.items():
        for table in (each for each in found if each.endswith(f"_{kind}_table")):
            row = f"new.job_db_inx, {'new.' * (kind == 'step')}{step}, unix_timestamp()"
            for event in EVENTS:
                sql += f"""create trigger slurm.`{table[:-6]}_{event}` after {event} on slurm.`{table}`
                    for each row replace into cluster_os.changed values ({row});"""
            if has_changes:
                sql += f"""replace into cluster_os.changed select job_db_inx, {step}, unix_timestamp()
                    from slurm.`{table}` where {is_recent.format(oldest())};"""
    for table in (e for e in tables_with("batch_script") if e.endswith("_job_script_table")):
        for event, change in SCRIPT_CHANGES.items():
            sql += f"""create trigger slurm.`{table[:-6]}_{event}` before {event} on slurm.`{table}`
                for each row set {change};"""
    query(sql)
    write(TRACKED, "".join(f"{table}\n" for table in found))


def oldest() -> int:
    return int(DUMP.stat().st_mtime) - MARGIN_S if DUMP.exists() else 0


def forget_dumped() -> None:
    if TRACKED.exists():
        query(f"delete from cluster_os.changed where at < {oldest()}")
