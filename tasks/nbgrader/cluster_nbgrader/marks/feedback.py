"""Writes and returns feedback. It knows the marks that it shows, so it cannot go stale unseen."""

import shutil
from fnmatch import fnmatch
from typing import Any

from cluster_os.submissions import SECRET
from cluster_os.system import Failure, read_text
from nbgrader.converters import GenerateFeedback, NbGraderException
from nbgrader.exchange import abc, default

from ..book.facts import mark_digests
from ..book.history import changing
from ..book.names import feedback_file
from ..book.results import MARKED, NOT_MARKED, Result, results_of
from ..book.transaction import Book, folder_of, opened
from ..scratch import scratch_folder

# In a student's folder of feedback: the digest of the marks in it.
SHOWN = ".marks-v1"


def graded_results(book: Book, entry: Any) -> dict[str, Result]:
    top = book.coursedir
    excluded = top.student_id_exclude.split(",")
    found = {
        login: each
        for login, each in results_of(book, entry).items()
        if each.state in (MARKED, NOT_MARKED) and fnmatch(login, top.student_id)
        if login not in excluded and folder_of(top, "autograded", login, entry.name).is_dir()
    }
    if not found:
        raise Failure(f"no work of {entry.name} has marks that are up to date; grade it first")
    return found


class WriteFeedback(GenerateFeedback):
    assignments: dict[str, list[str]]

    def convert_notebooks(self) -> None:
        top, name, self.force = self.coursedir, self.coursedir.assignment_id, True
        with opened(top) as book:
            entry = book.assignment_named(name)
            logins, digests = list(graded_results(book, entry)), mark_digests(book.sql, entry.id)
            notebooks = [f"{each.name}.ipynb" for each in entry.notebooks]
        for count, login in enumerate(logins, 1):
            graded, folder = (folder_of(top, e, login, name) for e in ("autograded", "feedback"))
            self.assignments = {str(graded): [str(graded / each) for each in notebooks]}
            self.write_one(login)
            (folder / SHOWN).write_text(digests.get(login, ""))
            self.log.info("%d of %d students' feedback is written", count, len(logins))

    def write_one(self, login: str) -> None:
        """nbgrader logs many lines for each student."""
        level = self.log.level
        self.log.setLevel("ERROR")
        try:
            super().convert_notebooks()
        except NbGraderException:
            raise Failure(f"the feedback of {login} cannot be written; grade it again") from None
        finally:
            self.log.setLevel(level)

    def init_notebooks(self) -> None:
        """`convert_notebooks` chooses them."""

    def init_assignment(self, name: str, login: str) -> None:
        """Of the student's files, only these are needed."""
        graded, folder = (
            folder_of(self.coursedir, e, login, name) for e in ("autograded", "feedback")
        )
        folder.mkdir(parents=True, exist_ok=True)
        for each in (e for e in (SECRET, "timestamp.txt") if (graded / e).is_file()):
            shutil.copyfile(graded / each, folder / each)


class ReleaseFeedback(default.Exchange, abc.ExchangeReleaseFeedback):
    def start(self) -> list[str]:
        top, name, returned = self.coursedir, self.coursedir.assignment_id, []
        with scratch_folder(top.root) as scratch, changing(top, "feedback", name) as change:
            entry = change.book.assignment_named(name)
            digests = mark_digests(change.book.sql, entry.id)
            for login in graded_results(change.book, entry):
                folder = folder_of(top, "feedback", login, name)
                if read_text(folder / SHOWN) != digests.get(login, "") or not folder.is_dir():
                    self.log.warning("%s: not returned; run generate_feedback first", login)
                    continue
                for notebook in entry.notebooks if (secret := read_text(folder / SECRET)) else ():
                    to = feedback_file(top.course_id, secret, notebook.name)
                    to.parent.mkdir(0o771, parents=True, exist_ok=True)
                    shutil.copyfile(folder / f"{notebook.name}.html", scratch / to.name)
                    change.replace(to, scratch / to.name)
                change.book.facts.put(digests.get(login), "feedback", entry.id, login)
                returned.append(login)
            change.lines.append(f"Feedback is returned to {', '.join(returned) or 'nobody'}.")
        self.log.info("%s", change.lines[0])
        return change.lines
