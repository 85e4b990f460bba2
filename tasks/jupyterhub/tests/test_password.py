import pwd

import pytest
from cluster_os.system import Refusal

from ..controller import gate

REQUEST = {"ask": "passwd", "user": "ann", "old": "old words", "ssh_key": "", "ends": ""}


@pytest.fixture(autouse=True)
def node(monkeypatch):
    ann = pwd.struct_passwd(("ann", "", 2000, 2000, "", "", ""))
    monkeypatch.setattr(gate, "account_of", lambda *_, **__: ann)
    monkeypatch.setattr(gate, "is_password", lambda _, password: password == "old words")
    monkeypatch.setattr(gate, "ask_users", lambda *_: "saved")


@pytest.mark.parametrize(
    "fields", [{}, {"ssh_key": " \n"}, {"ends": "1"}, {"ends": "1", "ssh_key": "key"}]
)
def test_the_current_password_is_refused_as_the_new_one(fields):
    with pytest.raises(Refusal, match="is your current one"):
        gate.answer(REQUEST | fields | {"password": "old words"})
    assert gate.answer(REQUEST | fields | {"password": "new words"}) == "saved"


def test_saving_only_a_key_needs_no_new_password():
    assert gate.answer(REQUEST | {"password": "old words", "ssh_key": "key"}) == "saved"
