import time
from dataclasses import replace

import pytest
from cluster_os.system import Failure

from ..controller.accounts import Account, digest
from ..controller.credentials import hash_of, ssh_key_of
from ..controller.reset_links import new_link, resets_report
from ..controller.service import Logins

ANN = Account("ann", 2000, invitation=f"1:{2**33}:{digest('token')}")


@pytest.fixture
def logins(tmp_path, monkeypatch):
    monkeypatch.setattr("tasks.users.controller.machine.STATE", tmp_path)
    return Logins()


@pytest.mark.parametrize(
    ("change", "token", "message"),
    [
        ({}, digest("token"), "not valid"),
        ({"invitation": ""}, "", "not valid"),
        ({"password": "$6$x"}, "token", "not valid"),
        ({"invitation": f"1:5:{digest('token')}"}, "token", "expired"),
        ({"expires": "2020-01-01"}, "token", "expired"),
    ],
)
def test_a_link_is_refused(logins, change, token, message):
    logins.accounts = [replace(ANN, **change)]
    with pytest.raises(Failure, match=message):
        logins.invited(token)


def test_a_new_link_waits_for_its_account_but_a_replaced_or_old_one_does_not(logins):
    new, old = (f"{'a' * 32}{int(time.time()) - age_s:08x}" for age_s in (5, 86400))
    assert logins.invitee(new) == ""
    logins.accounts = [replace(ANN, invitation=f"1:{2**33}:{digest(new)}")]
    logins.invitations.add(digest(new))
    assert logins.invitee(new) == "ann"
    logins.accounts = [ANN]
    for token in (new, old, new[:-1]):
        with pytest.raises(Failure, match="not valid"):
            logins.invitee(token)


def test_a_link_stays_used_when_the_account_is_extended(logins):
    logins.accounts = [ANN]
    logins.store.set(logins.invited("token").key, hash_of("a pässword", "ann"))
    logins.accounts = [replace(ANN, expires="2999-01-01")]
    with pytest.raises(Failure, match="has been used"):
        logins.invited("token")


@pytest.mark.parametrize("password", ["short", "x" * 257, "a\0 long one", "Jane.Doe"])
def test_a_bad_password_is_refused(password):
    with pytest.raises(Failure):
        hash_of(password, "jane.doe")


@pytest.mark.parametrize(
    "password",
    ["password", "Sunflower1!", "P@ssw0rd2027", "17.03.2005", "1qaz2wsx", "1q2w3e4r5t6y"]
    + ["qwertzuiop123456", "kiwi7kiwi7kiwi7", "JaneDoe-2027!"],
)
def test_a_password_of_a_common_form_is_refused(password):
    with pytest.raises(Failure, match="easy to guess"):
        hash_of(password, "jane.doe")


@pytest.mark.parametrize("password", ["another one", "greenkettlesong", "x7Kp2mQv", "зелёный чай"])
def test_several_words_or_random_characters_are_accepted(password):
    assert hash_of(password, "jane.doe")


@pytest.mark.parametrize("text", ["BEGIN OPENSSH PRIVATE KEY", "ssh-ed25519 AAAA", "hello"])
def test_a_bad_key_is_refused(text):
    with pytest.raises(Failure, match=r"\.pub"):
        ssh_key_of(text)


def test_a_key_is_read_as_putty_saves_it():
    blob = "AAAAC3NzaC1lZDI1NTE5AAAAIAcH" + "BwcH" * 10
    lines = ["---- BEGIN SSH2 PUBLIC KEY ----", 'Comment: "a \\', 'b"', blob[:64], blob[64:]]
    text = "\r\n".join([*lines, "---- END SSH2 PUBLIC KEY ----", ""])
    assert ssh_key_of(text) == f"ssh-ed25519 {blob}"
    with pytest.raises(Failure, match=r"\.pub"):
        ssh_key_of(text.replace(blob[:64], "?"))


def test_a_teachers_link_works_on_another_node_until_it_expires(logins, monkeypatch):
    logins.accounts = [ann := replace(ANN, password="$6$x", invitation="")]
    token, stored = new_link()
    logins.store.merge({ann.key: [1, stored, ""]})
    assert logins.invited(token) == ann
    assert resets_report([ann], logins.store.records).endswith(":1:0:0")
    monkeypatch.setattr("time.time", lambda: 2**33)
    assert resets_report([ann], logins.store.records).endswith(":0:1:0")
    with pytest.raises(Failure, match="expired"):
        logins.invited(token)
