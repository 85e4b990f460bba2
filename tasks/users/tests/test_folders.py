import pytest
from cluster_os.system import Failure

from ..controller import folder_actions
from .test_classes import USERS, Node, user

ADA, LISE, OTTO = 2000, 2001, 2002


@pytest.fixture
def on_disk(monkeypatch):
    names: set[str] = set()
    monkeypatch.setattr(folder_actions, "names_on_disk", lambda: names)
    return names


@pytest.fixture
def node(tmp_path, on_disk):
    shared = Node(tmp_path / "store")
    ask(shared, ADA, "share", "paper", users="lise")
    on_disk.add("ada.paper")
    return shared


def ask(node, uid, action, name="", **fields):
    request = {"action": action, "name": name} | fields
    answer = node.answer_user(uid, request)
    if isinstance(answer, dict):
        return node.answer_user(uid, request | {"confirmed": answer["confirmed"]})
    return answer


def members(node):
    every = node.accounts().values()
    return [e["name"] for e in every if "ada.paper" in [group["name"] for group in e["groups"]]]


def test_an_invited_user_is_a_member_only_after_joining(node):
    assert members(node) == ["ada"]
    assert ask(node, LISE, "list") == ["ada.paper: ada, lise (has not joined)"]
    ask(node, LISE, "join", "ada.paper")
    assert members(node) == ["ada", "lise"]


def test_the_list_names_the_owner_first(node):
    ask(node, OTTO, "share", "data", users="ada")
    assert ask(node, OTTO, "list") == ["otto.data: otto, ada (has not joined)"]


def test_a_second_invitation_needs_consent_again(node):
    ask(node, LISE, "join", "ada.paper")
    ask(node, ADA, "unshare", "paper", users="lise")
    assert members(node) == ["ada"]
    ask(node, ADA, "share", "paper", users="lise")
    assert members(node) == ["ada"]


def test_leaving_asks_first_and_can_be_undone(node):
    assert "question" in node.answer_user(ADA, {"action": "leave", "name": "paper"})
    assert members(node) == ["ada"]
    ask(node, ADA, "leave", "paper")
    assert members(node) == []
    ask(node, ADA, "join", "paper")
    assert members(node) == ["ada"]


@pytest.mark.parametrize(
    ("uid", "action", "name", "users", "message"),
    [
        (OTTO, "join", "ada.paper", "", "no folder ada.paper is shared with you"),
        (LISE, "unshare", "ada.paper", "ada", "only its owner"),
        (LISE, "share", "ada.paper", "otto", "folder's name has up to"),
        (ADA, "share", "../x", "lise", "folder's name has up to"),
        (ADA, "share", "x-teachers", "lise", "folder's name has up to"),
        (ADA, "share", "notes", "lise nobody", "there is no user nobody"),
        (ADA, "unshare", "paper", "otto", "not shared with otto"),
        (None, "list", "", "", "only a user of the cluster"),
    ],
)
def test_a_refusal_changes_nothing(node, uid, action, name, users, message):
    before = node.store.records
    with pytest.raises(Failure, match=message):
        ask(node, uid, action, name, users=users)
    assert node.store.records == before


def test_the_members_keep_a_removed_owners_folder_and_a_namesake_does_not_get_it(node, tmp_path):
    ask(node, LISE, "join", "ada.paper")
    # The second one has lost the records, as happens a month after the last member has gone.
    later = Node(tmp_path / "later")
    node.users = later.users = [user("ada", 3000), *USERS[1:]]
    assert members(node) == ["lise"]
    assert f"ada.paper folder {ADA}" in node.classes().keys()
    for each in (node, later):
        with pytest.raises(Failure, match="a folder of somebody else"):
            ask(each, 3000, "share", "paper", users="otto")


def test_a_user_owns_a_limited_number_of_folders(node):
    for number in range(folder_actions.MAX_OWN - 1):
        ask(node, ADA, "share", f"f{number}", users="lise")
    with pytest.raises(Failure, match="you have 20 folders"):
        ask(node, ADA, "share", "more", users="lise")
