import json

from ..controller import accounts


def test_users_stay_known_between_the_playbook_of_an_upgrade_and_its_controller(
    tmp_path, monkeypatch
):
    for name in ("SETTINGS", "USERS", "LAST_DAYS"):
        monkeypatch.setattr(accounts, name, tmp_path / name)
    monkeypatch.setattr(accounts, "ACCOUNTS", tmp_path)
    accounts.SETTINGS.write_text(json.dumps({"homes": "/shared/home"}))
    assert accounts.read_settings()["users"] == {}
    accounts.write_accounts([{"name": "demo", "uid": 20001, "groups": []}], "/shared/home")
    accounts.USERS.unlink()
    assert accounts.read_settings()["users"] == {"demo": 20001}
