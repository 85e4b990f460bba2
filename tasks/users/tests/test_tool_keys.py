"""The keys for Dask and Ray. test/lab/acceptance/workflows.ts and research.test.ts use them."""

import ssl
import subprocess
from pathlib import Path

PROGRAM = Path(__file__).parents[1] / "tool-keys"
FILES = [".config/dask/00-cluster-os.yaml", ".config/dask/cluster-os.pem", ".ray/auth_token"]


def make(home, times=1):
    home.mkdir(exist_ok=True)
    started = [subprocess.Popen(PROGRAM, env={"HOME": home}) for _ in range(times)]
    assert [each.wait() for each in started] == [0] * times
    return {str(e.relative_to(home)): e.read_text() for e in home.rglob("*") if e.is_file()}


def test_each_home_gets_its_own_private_keys_once(tmp_path):
    first, other = make(tmp_path / "ada", times=4), make(tmp_path / "bob")
    assert sorted(first) == FILES and make(tmp_path / "ada") == first
    assert all(first[name] != other[name] for name in FILES)
    assert {(tmp_path / "ada" / name).stat().st_mode & 0o777 for name in FILES} == {0o600}
    ssl.create_default_context().load_cert_chain(tmp_path / "ada" / FILES[1])


def test_a_login_turns_rays_reports_off_unless_its_user_has_chosen():
    def shown(**env):
        script = f". {PROGRAM}.sh; printenv RAY_USAGE_STATS_ENABLED RAY_USAGE_STATS_REPORT_URL"
        return subprocess.check_output(["/bin/sh", "-c", script], env=env, text=True).split()

    assert shown() == ["0", "off"]
    assert shown(RAY_USAGE_STATS_ENABLED="1", RAY_USAGE_STATS_REPORT_URL="own") == ["1", "own"]
