"""Repairs nbgitpuller, which serves links to repositories that are no course's handouts."""

import os
import subprocess
from typing import Any

UNREADABLE = (
    "The link's folder or address does not exist, is closed to you, or is not a Git repository."
)
# By the start of nbgitpuller's message.
REASONS = {
    "Command '['git', 'ls-remote'": UNREADABLE,
    "Problem accessing HEAD branch": UNREADABLE,
    "Branch: ": "The handout does not have the branch that the link names.",
    "default branch not found": "Nothing has been committed to the handout's default branch.",
}


def explain_wrong_links() -> None:
    from nbgitpuller.handlers import SyncHandler

    original = SyncHandler.emit

    async def emit(handler: Any, data: Any) -> None:
        message = data.get("message", "") if isinstance(data, dict) else ""
        for start, reason in REASONS.items():
            if message.startswith(start):
                lines = [reason, "Check that the link is complete, or ask your teacher.", ""]
                for key in ("repo", "branch"):
                    lines += [f"{key}: {value!r}" for value in handler.get_arguments(key)]
                data = data | {"message": reason, "output": "\n".join(lines)}
        await original(handler, data)

    SyncHandler.emit = emit


def allow_any_file_name() -> None:
    """nbgitpuller does not unquote Git's names, and so fails on a name that is not ASCII."""
    from nbgitpuller.pull import GitPuller

    def find_upstream_changed(puller: Any, kind: str) -> list[str]:
        words = ["git", "diff", "-z", "--name-only", f"--diff-filter={kind}"]
        range_ = f"..origin/{puller.branch_name}"
        output = subprocess.check_output([*words, range_], cwd=puller.repo_dir)
        return os.fsdecode(output).split("\0")[:-1]

    GitPuller.find_upstream_changed = find_upstream_changed
