"""Makes JupyterLab's Assignment List say what is wrong with a submission.

Its only message is a dialog "Assignment not submitted", with a traceback. So a refusal keeps only
its reason, and work with a warning is handed in at the second press.
"""

import textwrap
from typing import Any

from cluster_os.system import Failure
from nbgrader.server_extensions.assignment_list.handlers import AssignmentList

from .exchange import Submit

AGAIN = "To hand it in as it is, press Submit again."
# The dialog does not wrap its lines.
COLUMNS = 70


def explain_refusals() -> None:
    original = AssignmentList.submit_assignment
    shown: dict[str, list[str]] = {}

    def review(self: Submit, warnings: list[str]) -> None:
        if shown.pop(self.src_path, None) != warnings and warnings:
            shown[self.src_path] = warnings
            raise Failure("\n".join([*warnings, AGAIN]))

    def submit_assignment(*arguments: Any) -> Any:
        answer = original(*arguments)
        if not answer["success"]:
            lines = answer["value"].rpartition("ExchangeError: ")[2].splitlines()
            answer["value"] = "\n".join(textwrap.fill(each, COLUMNS) for each in lines)
        return answer

    Submit.review = review  # type: ignore[method-assign]
    AssignmentList.submit_assignment = submit_assignment
