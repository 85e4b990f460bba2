"""Environments with R. test/lab/acceptance/brought.ts installs a package with them."""

import json
import subprocess
from pathlib import Path

import pytest

from ..controller import install

KEY = "stats/0123456789"


@pytest.fixture
def program(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(install, "ENVS", tmp_path)
    path = tmp_path / KEY / "bin/R"
    path.parent.mkdir(parents=True)
    path.write_text('#!/bin/sh\necho "$R_PROFILE"')
    path.chmod(0o755)
    return path


def test_only_a_module_with_r_names_the_profile(program: Path) -> None:
    assert 'setenv("R_PROFILE", "/opt/cluster-os/Rprofile")' in install.module_text(KEY)
    program.unlink()
    assert "R_PROFILE" not in install.module_text(KEY)


@pytest.mark.parametrize("own", [{}, {"R_PROFILE": "/mine"}])
def test_a_kernel_has_the_profile_unless_its_user_has_one(
    program: Path, own: dict[str, str]
) -> None:
    argv = json.loads(install.kernel_text(KEY, install.KERNEL_KINDS[1]))["argv"]
    printed = subprocess.run(argv, env=own, capture_output=True, text=True, check=True).stdout
    assert printed.strip() == own.get("R_PROFILE", "/opt/cluster-os/Rprofile")
