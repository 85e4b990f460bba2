"""What a user's build may use, and the message when it has reached a limit."""

import re
import time
from dataclasses import dataclass

MAX_BUILD_S = 4 * 3600
UNLIMITED = "unlimited"
NO_PROCESS = re.compile(r"Resource temporarily unavailable|can't start new thread|Cannot fork")


@dataclass(frozen=True)
class BuildLimits:
    """The playbook has checked the values."""

    memory: str = UNLIMITED
    processes: int | str = UNLIMITED
    cpu_weight: int | str = UNLIMITED

    def properties(self) -> list[str]:
        values = {
            "MemoryMax": self.memory,
            "MemorySwapMax": self.memory,
            "TasksMax": self.processes,
            "CPUWeight": self.cpu_weight,
        }
        return [f"{name}={value}" for name, value in values.items() if value != UNLIMITED]

    def explain(self, unit: set[str], message: str) -> str:
        """`unit`: the lines of `systemctl show` for the failed build."""
        # With cgroups v1, systemd sees only the signal.
        is_killed = "Result=oom-kill" in unit or {"Result=signal", "ExecMainStatus=9"} <= unit
        if "Result=timeout" in unit:
            return f"it has reached the limit of {MAX_BUILD_S // 3600} hours"
        if is_killed and self.memory != UNLIMITED:
            limit = f"{self.memory} of this node's memory (environments_user_build_memory)"
            return f"it was killed; a build may use {limit}"
        if NO_PROCESS.search(message) and self.processes != UNLIMITED:
            limit = f"{self.processes} processes and threads (environments_user_build_processes)"
            return f"{message}; a build may have {limit}"
        return message


def has_expired(user: str, shadow: str) -> bool:
    """The eighth field of /etc/shadow is the first day without the account."""
    day = re.search(rf"^{re.escape(user)}:(?:[^:\n]*:){{6}}(\d+):", shadow, re.MULTILINE)
    return day is not None and time.time() >= int(day[1]) * 86400
