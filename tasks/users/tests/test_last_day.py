"""An account's last day ends in the cluster's zone."""

import time
from collections.abc import Callable, Iterator
from datetime import datetime
from pathlib import Path
from unittest.mock import Mock

import pytest

from tasks.apps.controller.namespaces import User
from tasks.jupyterhub.controller import gate_users

from ..controller import following, survey, sync
from ..controller.accounts import Account
from .test_following import VIEW

DAY = "2027-06-30"
Travel = Callable[[str, str], None]


@pytest.fixture
def travel() -> Iterator[Travel]:
    with pytest.MonkeyPatch.context() as patch:

        def to(zone: str, moment: str) -> None:
            now = datetime.fromisoformat(moment).timestamp()
            patch.setenv("TZ", zone)
            patch.setattr(time, "time", lambda: now)
            patch.setattr(time, "gmtime", lambda at=now: gmtime(at))

        gmtime = time.gmtime
        yield to
    time.tzset()


@pytest.mark.parametrize(
    ("zone", "offset"), [("PDT7", "-07:00"), ("UTC0", "+00:00"), ("JST-9", "+09:00")]
)
@pytest.mark.parametrize(
    ("moment", "is_open"),
    [(f"{DAY}T00:00", True), (f"{DAY}T23:59", True), ("2027-07-01T00:00", False)],
)
def test_every_way_in_closes_at_local_midnight(
    travel: Travel,
    monkeypatch: pytest.MonkeyPatch,
    zone: str,
    offset: str,
    moment: str,
    is_open: bool,
) -> None:
    travel(zone, moment + offset)
    assert Account("ann", 2000, expires=DAY).is_active == is_open
    assert User("ann", 2000, DAY).is_current == is_open
    # As PAM reads /etc/shadow.
    assert (time.time() // 86400 < survey.first_day_without({"expires": DAY})) == is_open
    monkeypatch.setattr(gate_users, "settings", lambda: {"users": {"ann": 2000}})
    monkeypatch.setattr(gate_users, "last_day_of", lambda _: DAY)
    monkeypatch.setattr("pwd.getpwnam", lambda _: Mock(pw_uid=2000))
    if is_open:
        gate_users.account_of("ann")
    else:
        with pytest.raises(Exception, match="no such user"):
            gate_users.account_of("ann")


def test_the_accounts_are_compared_at_once_on_a_new_day(
    travel: Travel, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("passwd", "group", "settings"):
        (tmp_path / name).write_text("{}")
    monkeypatch.setattr(survey, "ETC", tmp_path)
    monkeypatch.setattr(following, "SETTINGS", tmp_path / "settings")
    monkeypatch.setattr(following, "APPLIED", tmp_path / "applied")
    monkeypatch.setattr(sync, "apply", apply := Mock(return_value=([], {})))
    follower = following.Following(Mock(changes=lambda _: {}))
    for moment in (f"{DAY}T23:59:58", f"{DAY}T23:59:59", "2027-07-01T00:00:00"):
        travel("JST-9", f"{moment}+09:00")
        follower.apply(VIEW)
    assert apply.call_count == 2
