import pytest

from ..controller import logins

SESSION = "0::/user.slice/user-2000.slice/session-4.scope"
UNUSED_S = {"pts/1": 60, "pts/2": 13 * 3600, "tty2": 60}


@pytest.mark.parametrize(
    ("line", "is_active"),
    [
        (f"2000 ada pts/1 {SESSION} -bash", True),
        (f"2000 ada pts/2 {SESSION} -bash", False),
        (f"2000 ada pts/2 {SESSION} vim thesis.tex", True),
        (f"2000 ada pts/2 {SESSION} bash run.sh", True),
        (f"2000 ada ? {SESSION} python3 train.py", True),
        (f"2000 ada ? {SESSION} sshd-session: ada@pts/2", False),
        (f"2000 ada ? {SESSION} sshd-session: ada", True),
        (f"2000 ada ? {SESSION} tmux new -s work", False),
        ("2000 ada ? 0::/user.slice/user@2000.service /usr/lib/systemd/systemd --user", False),
        ("2000 ada pts/1 0::/system.slice/ssh.service -bash", True),
        ("2000 ada pts/1 0::/system.slice/slurmstepd.scope/job_7 bash", False),
        ("2000 ada ? 0::/kubepods/pod1 jupyterhub", False),
        ("2000 ada ? 0::/system.slice/site.service server", False),
        (f"0 root tty2 {SESSION} -bash", True),
        (f"0 root ? {SESSION} cluster-os status", False),
        ("0 root tty1 0::/system.slice/system-getty.slice/getty@tty1.service agetty", False),
        ("65534 nobody ? - dnsmasq", False),
    ],
)
def test_people_at_work_count_and_forgotten_prompts_do_not(line, is_active):
    assert logins.active_users(f" {line}  \n", UNUSED_S.get) == [line.split()[1]] * is_active


def test_somebody_elses_notice_stays(monkeypatch, tmp_path):
    monkeypatch.setattr(logins, "NOLOGIN", tmp_path / "nologin")
    logins.NOLOGIN.write_text("closed")
    logins.close()
    logins.reopen()
    assert logins.NOLOGIN.read_text() == "closed"
