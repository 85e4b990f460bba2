import subprocess
import tempfile
from pathlib import Path

import pytest

DUMP = "create table cluster_table (name text);\ninsert into cluster_table values ('lab');\n"


@pytest.mark.parametrize(("dump", "error"), [(DUMP, ""), (DUMP[:-5], "syntax"), ("", "exist")])
def test_only_a_dump_that_loads_passes_and_nothing_is_left(dump: str, error: str) -> None:
    with tempfile.TemporaryDirectory() as top:
        argv = [Path(__file__).parent.parent / "hooks/verify-dump", f"{top}/scratch"]
        ended = subprocess.run(argv, input=dump, capture_output=True, text=True)
        assert bool(ended.returncode) == bool(error), ended.stderr
        assert error in ended.stderr.strip().rpartition("\n")[2]
        assert not any(Path(top).iterdir())
