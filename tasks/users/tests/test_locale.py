"""The locale of a shell, for what laptops send."""

import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parent.parent / "locale.sh"
PROBE = r"""perl -e 1; printf 'Zo\303\253' | wc -m; env | grep '^L' | sort"""


def probe(shell: str, sent: dict[str, str]) -> list[str]:
    argv = [shell, "-euc", f'. "$0"; {PROBE}', str(SCRIPT)]
    env = {"PATH": "/usr/bin:/bin", **sent}
    ended = subprocess.run(argv, env=env, capture_output=True, text=True, check=True)
    assert ended.stderr == ""
    return ended.stdout.split()


@pytest.mark.parametrize("shell", ["bash", "dash"])
@pytest.mark.parametrize(
    "sent",
    [
        {},
        {"LANG": "C", "LC_ALL": ""},
        {"LANG": "xx_XX.UTF-8"},
        {"LC_CTYPE": "UTF-8"},
        {"LANG": "xx_XX.UTF-8", "LC_TIME": "yy_YY.UTF-8", "LC_PAPER": "$(false) *"},
    ],
)
def test_no_locale_or_a_missing_one_becomes_utf_8(shell: str, sent: dict[str, str]) -> None:
    assert probe(shell, sent) == ["3", "LANG=C.UTF-8"]


def test_an_installed_locale_stays() -> None:
    sent = {"LANG": "C.utf8", "LC_COLLATE": "C"}
    assert probe("bash", sent) == ["3", "LANG=C.utf8", "LC_COLLATE=C"]
