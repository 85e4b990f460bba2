"""`nbgrader generate_assignment`. The preview and the release use the same draft."""

import re
from contextlib import chdir
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import nbformat
from cluster_os.system import Failure
from nbgrader import preprocessors as steps
from nbgrader import utils
from nbgrader.converters import GenerateAssignment

from ..book.cells import Template, save_cells, template_of
from ..book.history import Change
from ..book.review import reviewed, warn
from ..book.transaction import folder_of
from ..grading.kernels import MINIMAL, kernel_for, sandbox_kernels
from ..grading.released_tests import Tests, frozen_folder, ignored_in, stored_tests
from ..notebooks import apply, class_of, copy_files, files_in, put, read_notebook, resources_for
from ..scratch import scratch_folder
from . import markers
from .cell_checks import check_cells, for_each_cell

# Each submission runs with a copy, in a sandbox that has 1 GiB.
MAX_BYTES = 2**29
SUSPECT = re.compile(r"(?i)solution|solved|l(?:ö|oe)sung|answer.?key|corrig[eé]|soluci[oó]n")


@dataclass
class Draft:
    tests: Tests
    # What the teacher should know, and what they have to agree to.
    notes: list[str]
    doubts: list[str]


class Generate(GenerateAssignment):
    def start(self) -> None:
        top = self.coursedir
        sources = folder_of(top, "source", ".", "x").parent.glob("*/")
        names = sorted(each.name for each in sources if fnmatch(each.name, top.assignment_id))
        for name in names or [top.assignment_id]:
            if folder_of(top, "release", ".", name).exists() and not self.force:
                self.log.warning("%s has been generated before; --force does it again", name)
                continue
            with scratch_folder(top.root) as scratch:
                draft = self.draft(name, scratch)
                warn(draft.notes + draft.doubts)
                with reviewed(top, "release", name, warn) as change:
                    change.lines.append(f"{name} is generated.")
                    self.store(change, draft.tests)
            self.log.info(change.lines[0])

    def draft(self, name: str, scratch: Path) -> Draft:
        """Writes a copy of the source and the students' version into the scratch folder."""
        top = self.coursedir
        source = folder_of(top, "source", ".", name)
        files = files_in(source, ignored_in(top))
        self.notebooks = [str(source / e) for e in files if re.fullmatch(r"[^./][^/]*\.ipynb", e)]
        if not self.notebooks:
            raise Failure(f"teachers/source/{name} has no notebook; put one there")
        if sum((source / each).stat().st_size for each in files) > MAX_BYTES:
            raise Failure(f"{name} has more than {MAX_BYTES >> 20} MiB; make its data a data set")
        self.run_pre_convert_hook()
        tests = Tests(top, {}, copy_files(source, files, scratch / "source"), scratch / "out", [])
        draft, is_left_out = Draft(tests, [], []), self.left_out(source)
        for file in files:
            if is_left_out(Path(file)):
                draft.notes.append(f"Students do not get {file}; grading has it.")
                continue
            try:
                put(tests.release / file, self.students_version(draft, source / file, name))
            except Failure as failure:
                raise Failure(f"{file}{'' if str(failure)[0] == ',' else ': '}{failure}") from None
            if SUSPECT.search(file):
                draft.doubts.append(f"Students get {file}, whose name suggests a solution.")
        self.run_post_convert_hook()
        return draft

    def left_out(self, source: Path) -> Any:
        top = self.coursedir
        ignored = utils.ignore_patterns([], top.include, top.max_file_size)
        return lambda file: (
            any(each.startswith(".") for each in file.parts)
            or ignored(str(source / file.parent), [file.name])
        )

    def students_version(self, draft: Draft, path: Path, name: str) -> bytes:
        file = path.relative_to(folder_of(self.coursedir, "source", ".", name))
        if path.suffix != ".ipynb":
            return markers.without_regions((draft.tests.source / file).read_bytes(), path.suffix)
        try:
            notebook = read_notebook(draft.tests.source / file)
        except Failure:
            raise Failure("it is damaged; open it in JupyterLab, or restore it") from None
        check_cells(notebook, self)
        is_top = len(file.parts) == 1
        if not is_top and any(e.points is not None for e in template_of(notebook).cells):
            raise Failure("only notebooks in the top folder are graded; move it there")
        named = notebook.metadata.get("kernelspec", {}).get("name", MINIMAL)
        notebook, template = self.convert(notebook, resources_for(self.coursedir, name, ".", path))
        if is_top:
            draft.tests.templates[path.stem] = template
            draft.notes += self.choose_kernel(notebook, template, named, str(file))
            # JupyterLab gives a new question 0 points.
            if unscored := ", ".join(each.name for each in template.cells if each.points == 0):
                draft.doubts.append(f"{file} gives no points for {unscored}.")
        for_each_cell(notebook, lambda cell: markers.check_none_left(cell.source))
        # A solution's pictures, and the state of its widgets.
        notebook.metadata.pop("widgets", None)
        for cell in (each for each in notebook.cells if "attachments" in each):
            if "attachment:" not in cell.source or utils.is_solution(cell):
                shown = {k: each for k, each in cell.attachments.items() if k in cell.source}
                cell.attachments = shown
        return str(nbformat.writes(notebook)).encode() + b"\n"

    def convert(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, Template]:
        """By nbgrader's steps. The template is what its own would write to the grade book."""
        template = Template({}, [])
        for step in self.preprocessors:
            if issubclass(class_of(step), steps.SaveCells):
                template = template_of(notebook)
                continue
            try:
                # A header's path is relative to it.
                with chdir(self.coursedir.root):
                    notebook = apply(step, self, notebook, resources)
            except Exception as error:
                raise Failure(" ".join(str(error).split())[:300]) from error
        return notebook, template

    def choose_kernel(self, notebook: Any, template: Template, named: str, file: str) -> list[str]:
        """So that students and grading use the same."""
        chosen, known = kernel_for(notebook.metadata, self.coursedir.course_id), sandbox_kernels()
        if (self.config.Execute.get("kernel_name") or chosen) not in known:
            cure = f"save it with one of these: {', '.join(sorted(known))}"
            raise Failure(f"grading does not have the kernel {chosen}; {cure}")
        if chosen != named:
            spec = {"name": chosen, "display_name": chosen.removeprefix("cluster-os-")}
            notebook.metadata["kernelspec"] = template.kernelspec = template.kernelspec | spec
        is_news = named not in (chosen, MINIMAL)
        return [f"{file} has the kernel {named}; it gets {chosen}."] * is_news

    def store(self, change: Change, tests: Tests) -> None:
        """Makes the draft the assignment's tests. It takes the draft's folders."""
        book, name, top = change.book, change.assignment, self.coursedir
        if not self.no_database:
            entry = book.update_or_create_assignment(name)
            old = stored_tests(book, entry)
            # Release 1.1 graded with the files that it had released.
            old.source = old.source if frozen_folder(top, name).is_dir() else old.release
            known = book.facts.get("tests", entry.id) or {"first": old.digest()}
            book.facts.put(known | {"digest": tests.digest()}, "tests", entry.id)
            book.facts.put(sorted(old.handed_out), "files", entry.id)
            change.lines += save_cells(book, entry, tests.templates)
            change.replace(frozen_folder(top, name), tests.source)
        change.replace(folder_of(top, "release", ".", name), tests.release)
