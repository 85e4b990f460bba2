"""Solves a recipe's conda packages with py-rattler, and explains a failure."""

import asyncio
import platform
import re
from contextlib import suppress
from pathlib import Path

import rattler
from cluster_os.system import Failure, log
from rattler import exceptions

from . import cpu, cuda
from .common import PLATFORM, Recipe
from .conda import channel_alias

# What the oldest supported node has, and not what the builder has.
MACHINE = {"__glibc": "2.36", "__linux": "5.10", "__unix": "0"}
SUBDIR = re.compile(r"/(noarch|(linux|osx|win)-\w+)$")
UNREACHABLE = (exceptions.GatewayError, exceptions.FetchRepoDataError)
# A package is far behind if its version is two years older than the newest one.
FAR_BEHIND_S = 2 * 365 * 86400
# Each explanation takes a few more solves.
MAX_EXPLAINED = 3
Records = list[rattler.RepoDataRecord]
# Of packages in the file: the name, the version, and the newest that its line allows.
Behind = list[tuple[str, str, str]]


def solve(recipe: Recipe, cache: Path) -> list[str]:
    """The lines of an explicit lock, with comments for `cpu.inspect`."""
    try:
        return asyncio.run(Solver(recipe, recipe["channels"], cache).solve())
    except UNREACHABLE as error:
        channels = ", ".join(recipe["channels"])
        failure = Failure(f"a channel cannot be reached ({channels}): {error}")
    # A site without internet has files that name only its own channel.
    implied = dict(recipe).get("implied")
    if implied:
        own = [name for name in recipe["channels"] if name != implied]
        try:
            lines = asyncio.run(Solver(recipe, own, cache).solve())
        except (Failure, *UNREACHABLE):
            raise failure from None
        log(f"solved without {implied}, which cannot be reached")
        return lines
    raise failure


def parse_specs(texts: list[str]) -> dict[str, rattler.MatchSpec]:
    specs, mistakes = {}, []
    for text in texts:
        channel, _, rest = text.rpartition("::")
        # The specification must name the channel at the address that is searched.
        is_name = channel and "://" not in channel and not channel.startswith("/")
        try:
            specs[text] = rattler.MatchSpec(
                f"{channel_alias()}{channel}::{rest}" if is_name else text
            )
        except (exceptions.InvalidMatchSpecError, exceptions.InvalidChannelError) as error:
            mistakes.append(f'"{text}" ({str(error).splitlines()[0]})')
    if mistakes:
        raise Failure(f"a package is misspelled: {', '.join(mistakes)}", True)
    return specs


class Solver:
    def __init__(self, recipe: Recipe, channels: list[str], cache: Path) -> None:
        self._specs = parse_specs(recipe["specs"])
        # conda-forge::numpy names a channel of its own.
        named = [text.rpartition("::")[0] for text in self._specs if "::" in text]
        self._names = list(dict.fromkeys(SUBDIR.sub("", name) for name in channels + named))
        config = rattler.ChannelConfig(channel_alias())
        try:
            self._channels = [rattler.Channel(name, config) for name in self._names]
        except exceptions.InvalidChannelError as error:
            raise Failure(f"a channel is misspelled: {error}", True) from error
        self._platforms = [rattler.Subdir(PLATFORM), rattler.Subdir("noarch")]
        self._gateway = rattler.Gateway(cache_dir=cache / "repodata")
        version = cuda.for_build(recipe["cuda"])
        self._machine = MACHINE | ({"__cuda": version} if version else {})
        self._level, self._requested = cpu.for_build(recipe), cpu.requested(recipe)

    async def solve(self) -> list[str]:
        specs = list(self._specs.values())
        try:
            records = await self._records(specs, self._level, with_pip=True)
        except exceptions.SolverError:
            # Channels that have Python may lack a pip for it.
            try:
                records = await self._records(specs, self._level)
            except exceptions.SolverError as error:
                reason = await self._missing() or await self._higher_level("the environment", specs)
                reason = reason or self._conflict(str(error))
                raise Failure(f"the packages cannot be solved: {reason}", True) from error
            log("pip is left out: the channels have none that fits")
        records, behind = await self._catch_up(records)
        notes = [await self._why_behind(*each) for each in behind[:MAX_EXPLAINED]]
        for note in notes:
            log(f"note: {note}")
        comments = [f"{cpu.LEVEL_LINE}{self._requested}"] if self._requested else []
        comments += [cpu.NOTE_LINE + note for note in notes]
        return comments + sorted(
            f"{each.url}#{(each.sha256 or each.md5 or b'').hex()}" for each in records
        )

    async def _records(
        self, specs: list[rattler.MatchSpec], level: int, with_pip: bool = False
    ) -> Records:
        machine = [(name, version, "0") for name, version in self._machine.items()]
        machine.append(("__archspec", "1", cpu.ARCHSPECS.get(level, platform.machine())))
        virtual = [
            rattler.GenericVirtualPackage(
                rattler.PackageName(name), rattler.Version(version), rattler.BuildString(build)
            )
            for name, version, build in machine
        ]
        old_numpy = rattler.MatchSpec("numpy<{}.{}".format(*cpu.NUMPY_OF_LEVEL_2))
        return await rattler.solve(
            self._channels,
            specs,
            gateway=self._gateway,
            platforms=self._platforms,
            virtual_packages=virtual,
            constraints=[old_numpy] if level == 1 else [],
            add_pip_as_python_dependency=with_pip,
        )

    async def _refusal(self, specs: list[rattler.MatchSpec], level: int) -> str:
        """Empty if they can be solved."""
        try:
            await self._records(specs, level)
        except exceptions.SolverError as error:
            return str(error)
        return ""

    async def _higher_level(self, subject: str, specs: list[rattler.MatchSpec]) -> str:
        """Empty unless a higher level solves them."""
        for level in cpu.ARCHSPECS:
            if 0 < self._level < level and not await self._refusal(specs, level):
                return (
                    f"{subject} needs x86-64 level {level}, not {self._level}:"
                    f" give --cpu-level {level} to leave older nodes out"
                )
        return ""

    async def _far_behind(self, records: Records) -> Behind:
        chosen = {record.name.normalized: record for record in records}
        specs = [spec for spec in self._specs.values() if spec.name.normalized in chosen]
        found = await self._gateway.query(self._channels, self._platforms, specs, recursive=False)
        released: dict[str, dict[str, float]] = {}
        for record in (record for each in found for record in each):
            if record.timestamp and record.channel == chosen[record.name.normalized].channel:
                times, at = (
                    released.setdefault(record.name.normalized, {}),
                    record.timestamp.timestamp(),
                )
                times[str(record.version)] = min(at, times.get(str(record.version), at))
        behind = []
        for name, times in sorted(released.items()):
            version, newest = str(chosen[name].version), max(times, key=rattler.Version)
            if version in times and times[newest] - times[version] > FAR_BEHIND_S:
                behind.append((name, version, newest))
        return behind

    async def _catch_up(self, records: Records) -> tuple[Records, Behind]:
        """The solver may take an old version of the file's package for a newer dependency."""
        specs, behind = list(self._specs.values()), await self._far_behind(records)
        for name, _, newest in behind[:MAX_EXPLAINED]:
            pinned = [*specs, rattler.MatchSpec(f"{name}>={newest}")]
            with suppress(exceptions.SolverError):
                newer = await self._records(pinned, self._level, with_pip=True)
                left = await self._far_behind(newer)
                if len(left) < len(behind):
                    specs, records, behind = pinned, newer, left
        return records, behind

    async def _why_behind(self, name: str, version: str, newest: str) -> str:
        pin = f"{name}>={newest}"
        specs = [*self._specs.values(), rattler.MatchSpec(pin)]
        start = f"{name} is {version}, because {newest}"
        if not await self._refusal(specs, self._level):
            return f"{start} would change other packages: to get it, write {pin}"
        if reason := await self._higher_level(start, specs):
            return reason
        alone = await self._refusal(specs[-1:], self._level)
        cause = (
            "needs packages that the channels lack"
            if alone
            else "conflicts with other packages of the file"
        )
        if lacking := sorted(set(re.findall(r"__(cuda|glibc|linux)\b", alone))):
            cause += f", or a newer {' or '.join(lacking)}"
        return f"{start} {cause}: for the details, write {pin}"

    async def _missing(self) -> str:
        """The solver names only one package that no channel has. This names all of them."""
        specs = {text: spec for text, spec in self._specs.items() if not text.startswith("__")}
        names = {text: spec.name.normalized for text, spec in specs.items()}
        found = await self._gateway.query(
            self._channels, self._platforms, set(names.values()), recursive=False
        )
        offered: dict[str, list[rattler.RepoDataRecord]] = {}
        for records in found:
            for record in records:
                offered.setdefault(record.name.normalized, []).append(record)
        missing = [
            text
            for text, spec in specs.items()
            if spec.subdir not in (None, PLATFORM, "noarch")
            or not any(spec.matches(record) for record in offered.get(names[text], []))
        ]
        if not missing:
            return ""
        if any(specs[text].build for text in missing):
            advice = (
                "Build strings belong to one OS and channel, such as Anaconda's:"
                " export with `conda env export --from-history`"
            )
        elif all(names[text] in offered for text in missing):
            advice = "Other versions exist: loosen or remove the pins"
        else:
            advice = (
                "Add the channel that has them, move PyPI packages to the pip list,"
                " or remove those of another OS"
            )
        # Nodes publish only the beginning of a long message, so the list comes last.
        where = f"{', '.join(self._names)} for {PLATFORM}"
        return f"{len(missing)} not found in {where}. {advice}. Missing: {', '.join(missing)}"

    def _conflict(self, report: str) -> str:
        advice = "Loosen the pins that conflict"
        if "__cuda" in report:
            advice = "For GPU builds, give the CUDA version of the nodes' drivers with --cuda"
        elif "strict channel priority" in report:
            advice = "A package is taken from the first channel that has it: reorder the channels"
        return f"searched {', '.join(self._names)}. {advice}. {report}"
