"""JupyterLab's Assignment List shows a refused submission as a traceback. This keeps its reason."""

from typing import Any

from nbgrader.server_extensions.assignment_list.handlers import AssignmentList


def explain_refusals() -> None:
    original = AssignmentList.submit_assignment

    def submit_assignment(*arguments: Any) -> Any:
        answer = original(*arguments)
        if not answer["success"]:
            answer["value"] = answer["value"].rpartition("ExchangeError: ")[2]
        return answer

    AssignmentList.submit_assignment = submit_assignment
