"""What apt has to install on this machine, and installing it."""

import re
import shutil
import subprocess
import tarfile
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from cluster_os.system import Failure, read_text, run, write_file

CACHE = Path("/var/cache/cluster-os-system")
# apt's settings for this update: a proxy with its password, or the bundle as the only source.
SETTINGS = Path("/run/cluster-os-system/apt.conf")
LOG = Path("/var/log/cluster-os-system-update.log")
UNIT = "cluster-os-system-apt.service"
MAX_PACKAGES = 5000
KEEP_SETTINGS = ("--force-confdef", "--force-confold")
KERNEL_PACKAGE = r"linux-(?:image|modules|modules-extra|headers)-[0-9]\S*"


@dataclass(frozen=True)
class Pending:
    count: int = 0
    security: int = 0


def apt_get(*words: str) -> list[str]:
    return ["apt-get", "-qy", "-c", str(SETTINGS), "-o", "DPkg::Lock::Timeout=900", *words]


def ask(*words: str, timeout: float = 900) -> str:
    result = subprocess.run(
        ["timeout", str(timeout), *apt_get(*words)],
        capture_output=True,
        errors="replace",
        env={"LC_ALL": "C", "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"},
    )
    if result.returncode != 0:
        raise Failure(f"apt: {first_error(result.stderr) or 'it did not finish'}")
    return result.stdout


def first_error(text: str) -> str:
    """The last line only says that something has failed."""
    found = re.search(r"(?m)^(?:E:|dpkg: error) *(.*(?:\n .*)?)", text)
    return " ".join(found[1].split())[:200] if found else ""


def use_archive(proxy: str = "") -> None:
    lines = ['Acquire::Retries "1";', 'Acquire::http::Timeout "30";']
    lines += [f'Acquire::{scheme}::Proxy "{proxy}";' for scheme in ("http", "https") if proxy]
    write_file(SETTINGS, "\n".join(lines) + "\n")
    ask("--error-on=any", "update")


def use_bundle(bundle: Path) -> None:
    """The operator has signed its hash, so apt need not check a signature."""
    shutil.rmtree(CACHE, ignore_errors=True)
    (CACHE / "lists/partial").mkdir(parents=True)
    entries = [index_entry(each) for each in unpack(bundle, CACHE)]
    (CACHE / "Packages").write_text("\n".join(entries))
    (CACHE / "sources.list").write_text(f"deb [trusted=yes] file:{CACHE} ./\n")
    places = {
        "Etc::sourcelist": CACHE / "sources.list",
        "Etc::sourceparts": "/dev/null",
        "State::lists": CACHE / "lists",
    }
    write_file(SETTINGS, "".join(f'Dir::{key} "{path}";\n' for key, path in places.items()))
    ask("update")


def unpack(bundle: Path, folder: Path) -> list[Path]:
    """Under names of our own, whatever paths the archive has."""
    files: list[Path] = []
    try:
        with tarfile.open(bundle) as archive:
            for member in archive:
                is_package = re.fullmatch(r"[^.].*\.deb", Path(member.name).name)
                if not (member.isfile() and is_package and (data := archive.extractfile(member))):
                    continue
                if len(files) == MAX_PACKAGES:
                    raise Failure(f"the bundle has more than {MAX_PACKAGES} packages")
                files.append(folder / f"{len(files)}.deb")
                with files[-1].open("wb") as file:
                    shutil.copyfileobj(data, file)
    except (tarfile.TarError, EOFError) as error:
        raise Failure("the bundle is not a complete tar archive") from error
    if not files:
        raise Failure("the bundle has no .deb file")
    return files


def index_entry(file: Path) -> str:
    control, digest = run("dpkg-deb", "--field", file), run("sha256sum", file).split()[0]
    return f"{control}Filename: ./{file.name}\nSize: {file.stat().st_size}\nSHA256: {digest}\n"


def upgrade() -> list[str]:
    """It installs what an update newly depends on, such as a kernel, and removes nothing."""
    repair = ["--fix-broken"] * is_interrupted()
    return [*repair, "--no-remove", "--with-new-pkgs", "--no-install-recommends", "upgrade"]


def pending() -> Pending:
    return parse_pending(ask("--simulate", *upgrade()))


def parse_pending(simulation: str) -> Pending:
    origins = re.findall(r"(?m)^Inst \S+ (?:\[\S+\] )?\((.*)\)", simulation)
    return Pending(len(origins), sum("-security" in each.lower() for each in origins))


def download() -> None:
    ask("--download-only", *upgrade(), timeout=6 * 3600)


def is_interrupted() -> bool:
    states = set(run("dpkg-query", "--show", "--showformat=${db:Status-Status}\\n").split())
    is_partial = not states <= {"installed", "config-files", "not-installed"}
    return is_partial or any(Path("/var/lib/dpkg/updates").iterdir())


def change(*argv: str) -> None:
    """In a unit of its own, so that dpkg finishes if this program is restarted."""
    while subprocess.run(["systemctl", "-q", "is-active", UNIT]).returncode == 0:
        time.sleep(2)
    start = len(read_text(LOG))
    unit = ["systemd-run", "--quiet", "--collect", "--wait", f"--unit={UNIT}"]
    unit += ["--setenv=DEBIAN_FRONTEND=noninteractive", "--setenv=LC_ALL=C"]
    unit += [f"--property=Standard{each}=append:{LOG}" for each in ("Output", "Error")]
    try:
        run(*unit, *argv, timeout=None)
    except Failure as error:
        raise Failure(f"{first_error(read_text(LOG)[start:]) or error}; see {LOG}") from error


def install() -> None:
    # After a power cut, the packages are still in apt's cache.
    write_file(SETTINGS, read_text(SETTINGS))
    LOG.write_text("")
    # apt refuses to start after an interrupted dpkg. The upgrade may fix what still fails.
    with suppress(Failure):
        change("dpkg", *KEEP_SETTINGS, "--configure", "--pending")
    change(*apt_get(*(f"-oDpkg::Options::={each}" for each in KEEP_SETTINGS), *upgrade()))


def clean(kept_kernel: str) -> None:
    """Removes the downloads, and the kernels that apt itself would remove."""
    unused = re.findall(rf"(?m)^Remv ({KERNEL_PACKAGE})", ask("--simulate", "autoremove"))
    if kernels := [each for each in unused if not (kept_kernel and kept_kernel in each)]:
        change(*apt_get("purge", *kernels))
    ask("clean")
    shutil.rmtree(CACHE, ignore_errors=True)


def has_replaced_code(maps: str) -> bool:
    """Cluster-OS needs no reboot: its package restarts the agent, and an idle executor exits."""
    return bool(re.search(r"(?m) r-xp .* /usr/(?!lib/cluster-os/).* \(deleted\)$", maps))


def uses_replaced_files() -> bool:
    """Whether a process still runs a program or a library that an update has replaced."""
    for maps in Path("/proc").glob("[0-9]*/maps"):
        try:
            if has_replaced_code(maps.read_text(errors="replace")):
                return True
        except OSError:
            continue
    return False


def is_periodic() -> bool:
    """False if apt's own switch forbids updates that nobody has asked for."""
    return run("apt-config", "shell", "on", "APT::Periodic::Enable/b").strip() != "on='false'"


def has_security_source() -> bool:
    """Without it, a fix arrives only with the next point release."""
    return "-security/" in run("apt-get", "update", "--print-uris")


def archive_hosts() -> set[str]:
    """SCHEME://HOST[:PORT] of this machine's own sources."""
    listed = run("apt-get", "update", "--print-uris")
    return {
        f"{scheme}://{host}"
        for scheme, host in re.findall(r"(?m)^'(https?)://(?:[^/@]*@)?([^/']+)", listed)
    }
