import os
import pwd

import pytest
from cluster_os.system import Refusal, run

from ..controller.gate_keys import MAX_BYTES, MAX_KEYS, delete_from_home, listed, restore

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="the gate sets a process' groups")


@pytest.fixture
def account(tmp_path):
    (tmp_path / ".ssh").mkdir()
    return pwd.struct_passwd(("root", "", 0, 0, "", str(tmp_path), ""))


def test_a_key_is_listed_and_deleted_and_the_other_lines_stay(account, tmp_path):
    assert listed(account) == []
    run("ssh-keygen", "-qt", "ed25519", "-N", "", "-C", "laptop", "-f", f"{tmp_path}/key")
    line = b'command="a b" ' + (tmp_path / "key.pub").read_bytes().strip() + b"\r\n"
    file = tmp_path / ".ssh/authorized_keys"
    file.write_bytes(b"\n# \xe4\n" + line + line + b"broken")
    key, _, broken = listed(account)
    assert run("ssh-keygen", "-lf", f"{tmp_path}/key.pub").split()[1] in key["text"]
    assert broken["text"] == "line 5: not a valid key"
    delete_from_home(account, "home", key["id"])
    with pytest.raises(Refusal, match="no longer there"):
        delete_from_home(account, "home", key["id"])
    assert file.read_bytes() == b"\n# \xe4\nbroken"


@pytest.mark.parametrize(("line", "count"), [("\n", MAX_BYTES), ("key\n", MAX_KEYS)])
def test_a_long_file_is_reported_and_not_cut(account, tmp_path, line, count):
    (tmp_path / ".ssh/authorized_keys").write_text(line * count + "last")
    assert "has over" in listed(account)[0]["error"]


def test_a_key_that_was_set_aside_is_listed_and_can_be_used_again(account, tmp_path):
    (tmp_path / ".ssh/authorized_keys").write_text("new")
    (tmp_path / ".ssh/authorized_keys.set-aside-1").write_text("mine\nforeign\n")
    _, mine, foreign = listed(account)
    restore(account, mine["id"])
    assert (tmp_path / ".ssh/authorized_keys").read_text() == "new\nmine\n"
    delete_from_home(account, "aside", foreign["id"])
    assert [each["source"] for each in listed(account)] == ["home", "home"]
