"""Hands an assignment out, from the page or by `nbgrader release_assignment`."""

from pathlib import Path
from typing import Any

from cluster_os.submissions import outbound_of
from cluster_os.system import Failure
from nbgrader.exchange import abc, default
from traitlets import Bool

from ..book.history import Change, changing
from ..book.review import Ask, reviewed, warn
from ..book.transaction import opened
from ..grading.released_tests import ignored_in, stored_tests
from ..notebooks import copy_files, differing, files_in
from ..scratch import scratch_folder
from .generate import Generate
from .trial import trial


def publish(change: Change, release: Path, scratch: Path) -> None:
    top = change.book.coursedir
    target, ignored = outbound_of(top.course_id) / change.assignment, ignored_in(top)
    if target.is_dir() and (files := differing(target, release, ignored)):
        change.lines.append(
            f"This changes {', '.join(files)}. Students who have opened {change.assignment} keep "
            "their files, and are graded with the new tests."
        )
    change.replace(target, copy_files(release, files_in(release, ignored), scratch / "outbound"))


def release(app: Any, name: str, ask: Ask) -> list[str]:
    """Generates it and hands it out, in one change."""
    converter = Generate(coursedir=app.coursedir, parent=app)
    with scratch_folder(app.coursedir.root) as scratch:
        draft = converter.draft(name, scratch)
        doubts = draft.doubts + trial(converter, name, draft.tests)
        with reviewed(app.coursedir, "release", name, ask) as change:
            change.lines += [f"{name} is released.", *doubts]
            publish(change, draft.tests.release, scratch)
            converter.store(change, draft.tests)
    return [change.lines[0], *draft.notes]


class ReleaseAssignment(default.Exchange, abc.ExchangeReleaseAssignment):
    anyway = Bool(False, help="Release it whatever its own grading has shown.").tag(config=True)

    def start(self) -> None:
        top, name = self.coursedir, self.coursedir.assignment_id
        with opened(top) as book:
            tests = stored_tests(book, book.assignment_named(name))
        if not tests.release.is_dir():
            raise Failure(f"run this first: nbgrader generate_assignment {name}")
        if (outbound_of(top.course_id) / name).exists() and not self.force:
            raise Failure(f"{name} has been released before; --force replaces it")
        warn(findings := trial(self, name, tests))
        if findings and not self.anyway:
            raise Failure("nothing was released; --anyway releases it as it is")
        with scratch_folder(top.root) as scratch, changing(top, "release", name) as change:
            change.lines.append(f"{name} is released.")
            publish(change, tests.release, scratch)
        for each in change.lines:
            self.log.info("%s", each)
