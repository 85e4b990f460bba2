import pytest
from cluster_os.system import Failure

from ..controller.settings import Target
from .machine import Machine


def test_both_passwords_open_the_backups_until_the_others_are_removed(machine: Machine) -> None:
    old = machine.target
    # The first is of a change that was interrupted.
    for password in ("abandoned", "new"):
        machine.ask("add-key", password=password)
    assert machine.ask("list") == []
    machine.target = Target(old.address, {"password": "new"})
    machine.ask("remove-keys")
    assert machine.ask("list") == []
    for password in ("secret", "abandoned"):
        machine.target = Target(old.address, {"password": password})
        with pytest.raises(Failure, match="wrong password"):
            machine.ask("list")
