"""Runs one build on this node, as an account without privileges, and adds the image as an artifact."""

import json
import shlex
import shutil
import subprocess
import threading
from pathlib import Path

from cluster_os.system import Failure

from . import agent
from .cluster import OF_ROLE
from .common import ROOT, TOOL, Job

CACHE = Path("/var/cache/cluster-os-environments")
ACCOUNT = "cluster-os-build"
UNIT = "cluster-os-environments-build.service"


class Builder(threading.Thread):
    """When it has ended, it has `image` or `error`."""

    def __init__(self, key: str, source: Path, variables: dict[str, object]) -> None:
        super().__init__(daemon=True)
        self.key = key
        self.progress = "starting"
        self.image: str | None = None
        self.error: Failure | None = None
        self._source = source
        self._variables = variables

    def run(self) -> None:
        try:
            self.image = self._build()
        except Failure as error:
            self.error = error
        except (OSError, ValueError, KeyError) as error:
            is_full = "No space left" in str(error)
            self.error = Failure("the disk is full" if is_full else f"the build failed: {error}")
        finally:
            shutil.rmtree(CACHE / "job", ignore_errors=True)

    def stop(self) -> None:
        subprocess.run(["systemctl", "stop", UNIT], check=False, capture_output=True)

    def _build(self) -> str:
        self.stop()
        folder = CACHE / "job"
        private, downloads = folder / "private", CACHE / "downloads"
        shutil.rmtree(folder, ignore_errors=True)
        for each in (private, downloads):
            each.mkdir(parents=True, exist_ok=True)
            shutil.chown(each, ACCOUNT)
        name, version = self.key.split("/")
        recipe = json.loads(self._source.read_text())
        if name.startswith(OF_ROLE):
            # A service must also run on an older machine that joins later.
            recipe["portable"] = True
        job: Job = {"name": name, "version": version, "recipe": recipe}
        (folder / "job.json").write_text(json.dumps(job))
        settings = folder / "variables"
        settings.touch(0o600)
        lines = [f"{key}={shlex.quote(str(value))}\n" for key, value in self._variables.items()]
        settings.write_text("".join(lines))
        properties = [
            f"User={ACCOUNT}",
            f"BindPaths={private}:{ROOT}",
            f"EnvironmentFile={settings}",
            "BindsTo=cluster-os-environments.service",
            "NoNewPrivileges=yes",
            "ProtectHome=yes",
        ]
        unit = ["systemd-run", "--quiet", "--collect", "--wait", "--pipe", f"--unit={UNIT}"]
        unit += [f"--property={each}" for each in properties]
        command = [*unit, f"{TOOL}/cluster-os-env", "build", f"{folder}/job.json", str(downloads)]
        with subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, errors="replace"
        ) as process:
            for line in process.stdout or []:
                self.progress = line.strip()[:80]
                print(f"{self.key}: {self.progress}", flush=True)
        return self._collect(private, process.returncode)

    def _collect(self, private: Path, code: int) -> str:
        failure, image = private / "error.json", private / "image"
        if failure.is_file() and not failure.is_symlink():
            error = json.loads(failure.read_text())
            raise Failure(str(error["message"]), error["is_final"] is True)
        if code != 0 or image.is_symlink():
            raise Failure(f"the build ended with {code}: journalctl -u cluster-os-environments")
        self.progress = "storing the image"
        for each in ("envs", "work"):
            shutil.rmtree(private / each, ignore_errors=True)
        return agent.add_artifact(image)
