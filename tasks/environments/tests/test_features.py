"""Environments as SLURM's features."""

from pathlib import Path

import pytest

from ..controller import install


def test_slurm_is_called_only_while_it_is_on(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(install, "FEATURES", tmp_path / "features")
    monkeypatch.setattr(install, "MUNGE_KEY", tmp_path / "key", raising=False)
    monkeypatch.setattr(install, "SLURM", "/usr/bin/touch")
    install.set_features(["a"])
    assert Path("features").read_text() == "env_a\n"
    assert not Path("node-features").exists()
    Path("key").touch()
    install.set_features(["b"])
    assert Path("node-features").exists()
