from ..controller.access import sshd_settings


def test_only_members_of_the_named_groups_log_in_with_a_password() -> None:
    users = [
        {"name": name, "groups": [{"name": group}], "ssh_keys": [], "password": "hash"}
        for name, group in (("ada", "sudo"), ("lise", "physics"))
    ]
    settings = {"ssh_between_nodes": False}
    assert "PasswordAuthentication" not in sshd_settings(users, settings)
    text = sshd_settings(users, settings | {"ssh_password_groups": ["sudo"]})
    assert text.endswith("Match User ada\n  PasswordAuthentication yes\n")
