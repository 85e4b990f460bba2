"""list_work.py COURSE: prints each student's latest work as JSON. The gate runs it as a teacher."""

import json
import sys
import time

from cluster_os.hand_in import Work, handed_in

MAX_SHOWN, MAX_NAME = 3, 60


def summary(works: list[Work]) -> dict[str, object]:
    latest: dict[str, Work] = {}
    for work in sorted(works, key=lambda each: -each.changed_s):
        if work.files:
            # nbgrader's submissions are ASSIGNMENT+TIME.
            latest.setdefault(work.name.partition("+")[0] or work.name, work)
    shown = [
        [name[:MAX_NAME], time.strftime("%d %b %H:%M %Z", time.localtime(work.changed_s))]
        for name, work in list(latest.items())[:MAX_SHOWN]
    ]
    skipped = sum(len(each.skipped) for each in works)
    return {"latest": shown, "more": len(latest) - len(shown), "skipped": skipped}


print(json.dumps({name: summary(works) for name, works in handed_in(sys.argv[1])}))
