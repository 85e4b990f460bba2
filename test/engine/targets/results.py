"""A callback for ansible-core that prints each result as `cluster-os run --output jsonl` does."""

import json

from ansible.plugins.callback import CallbackBase


def report(status, result):
    if status == "ok" and result.is_changed():
        status = "changed"
    event = {"event": "result", "name": result.task_name, "action": result.task.action}
    event |= {"status": status, "result": dict(result.result)}
    print(json.dumps(event, default=repr, skipkeys=True), flush=True)


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "results"

    def v2_runner_on_ok(self, result):
        report("ok", result)

    def v2_runner_on_failed(self, result, ignore_errors=False):
        report("failed", result)

    def v2_runner_on_skipped(self, result):
        report("skipped", result)
