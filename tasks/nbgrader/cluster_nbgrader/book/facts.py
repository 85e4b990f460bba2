"""What we store beside nbgrader's tables: docs/reference/formats.md. It does not import nbgrader."""

import hashlib
import json
import sqlite3
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

FACTS, HISTORY = "cluster_os_facts_v1", "cluster_os_history_v1"
TABLES = [
    f"create table if not exists {FACTS} (id text primary key, value text not null)",
    f"""create table if not exists {HISTORY} (id integer primary key, at real, teacher text,
        kind text, assignment text, assignment_id text, student text, lines text, rows text,
        moves text)""",
]
MARKS = """select s.student_id, s.timestamp, n.late_submission_penalty, own.* from (
        select notebook_id, cell_id, coalesce(manual_score, auto_score), needs_manual_grade,
            coalesce(c.max_score, t.max_score)
        from grade left join grade_cells c on c.id = cell_id left join task_cells t on t.id = cell_id
        union all select notebook_id, cell_id, manual_comment, 2, 0 from comment) own
    join submitted_notebook n on n.id = own.notebook_id
    join submitted_assignment s on s.id = n.assignment_id
    where s.assignment_id = ?1 and ?2 in ('', s.student_id) order by own.cell_id, 7"""


def has_tables(sql: sqlite3.Connection) -> bool:
    return bool(sql.execute("select 1 from sqlite_master where name = ?", [HISTORY]).fetchall())


@dataclass
class Facts:
    sql: sqlite3.Connection

    def get(self, *key: str) -> Any:
        found = self.sql.execute(f"select value from {FACTS} where id = ?", ["/".join(key)])
        return next((json.loads(value) for (value,) in found.fetchall()), None)

    def put(self, value: object, *key: str) -> None:
        """None deletes it."""
        self.sql.execute(f"delete from {FACTS} where id = ?", ["/".join(key)])
        if value is not None:
            row = ["/".join(key), json.dumps(value)]
            self.sql.execute(f"insert into {FACTS} values (?, ?)", row)


def mark_digests(sql: sqlite3.Connection, assignment_id: str, student: str = "") -> dict[str, str]:
    """By student, of all that their feedback shows."""
    marks = defaultdict(list)
    for login, *row in sql.execute(MARKS, [assignment_id, student]).fetchall():
        marks[login].append(row)
    return {k: hashlib.sha256(json.dumps(rows).encode()).hexdigest() for k, rows in marks.items()}
