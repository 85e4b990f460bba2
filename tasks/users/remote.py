"""Runs controller/sync.py for the playbook, on a host that may not have the package. Standard input
has its modules in order, the users and the settings. With `predict`, it changes nothing."""

import json
import os
import sys
from types import ModuleType

request = json.load(sys.stdin)
for name, source in request["modules"]:
    sys.modules[name] = ModuleType(name)
    sys.modules[name].__package__ = name.rpartition(".")[0]
    exec(compile(source, name, "exec"), sys.modules[name].__dict__)  # noqa: S102

os.umask(0o022)
os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
sync, settings = sys.modules["controller.sync"], request["settings"]
users = sys.modules["cluster_os.class_changes"].with_class_changes(request["users"])
if sys.argv[1] == "predict":
    changes, clashes = sync.predict(users, settings)
    sys.stdout.writelines(f"{line}\n" for line in changes)
    sys.stderr.write("; ".join(clashes.values()))
else:
    failures, _ = sync.apply(users, settings, print)
    sys.exit("; ".join(failures) or None)
