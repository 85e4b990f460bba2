"""Solves a recipe's conda packages with py-rattler, and explains a failure."""

import asyncio
import re
from pathlib import Path

import rattler
from cluster_os.system import Failure, log
from rattler import exceptions

from . import cuda
from .common import PLATFORM, Recipe
from .conda import channel_alias

# What the oldest supported node has, and not what the builder has.
MACHINE = {"__glibc": "2.36", "__linux": "5.10", "__unix": "0"}
SUBDIR = re.compile(r"/(noarch|(linux|osx|win)-\w+)$")
UNREACHABLE = (exceptions.GatewayError, exceptions.FetchRepoDataError)


def solve(recipe: Recipe, cache: Path) -> list[str]:
    """The lines of an explicit lock."""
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

    async def solve(self) -> list[str]:
        try:
            records = await self._records(with_pip=True)
        except exceptions.SolverError:
            # Channels that have Python may lack a pip for it.
            try:
                records = await self._records(with_pip=False)
            except exceptions.SolverError as error:
                reason = await self._missing() or self._conflict(str(error))
                raise Failure(f"the packages cannot be solved: {reason}", True) from error
            log("pip is left out: the channels have none that fits")
        return sorted(f"{each.url}#{(each.sha256 or each.md5 or b'').hex()}" for each in records)

    async def _records(self, with_pip: bool) -> list[rattler.RepoDataRecord]:
        virtual = [
            rattler.GenericVirtualPackage(
                rattler.PackageName(name), rattler.Version(version), rattler.BuildString("0")
            )
            for name, version in self._machine.items()
        ]
        return await rattler.solve(
            self._channels,
            list(self._specs.values()),
            gateway=self._gateway,
            platforms=self._platforms,
            virtual_packages=virtual,
            add_pip_as_python_dependency=with_pip,
        )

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
