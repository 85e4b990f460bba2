import re

from cluster_os.view import Node, Servers, View

from ..controller import metrics, service
from ..controller.service import is_sender


def view_of(me, serving, senders=""):
    nodes = {
        name: Node(name, name, "10.1.0.1", values={"sender": name in senders}) for name in "abc"
    }
    return View(nodes[me], nodes, servers=Servers("id", 0, 0, True, ["a", "b"], list(serving)))


def test_the_first_working_server_sends_while_no_other_does():
    assert [is_sender(view_of(me, "ab"), False) for me in "abc"] == [True, False, False]
    assert is_sender(view_of("b", "b", senders="a"), False)


def test_a_server_that_returns_leaves_the_alerts_to_their_sender():
    assert not is_sender(view_of("a", "ab", senders="b"), False)
    assert is_sender(view_of("b", "ab"), True)


def test_after_a_partition_one_of_two_senders_stays():
    assert [is_sender(view_of(me, "ab", senders="ab"), True) for me in "ab"] == [True, False]


def test_a_problem_stays_one_line_of_text():
    risk = {"source": "x", "what": 'a"} 1\nforged{a="\\', "fix": "b"}
    text = metrics.text_of(metrics.of_status({"risks": [risk, risk]}))
    kind, what = 'a\\"} N forged{a=\\"\\\\', 'a\\"} 1 forged{a=\\"\\\\; b'
    assert text == f'cluster_os_problem{{source="x",kind="{kind}",what="{what}"}} 1\n'


def alert_count(*texts, fix=""):
    risks = [{"source": "x", "what": f"x: {what}", "fix": fix} for what in texts]
    return len({re.sub(",what=.*", "", line) for line in metrics.of_status({"risks": risks})})


def test_each_problem_of_a_role_is_an_alert_of_its_own():
    assert alert_count("/shared is over 90 % full", "/shared is full, and refuses writes") == 2
    assert alert_count("pc-1: takes no jobs: a fan", "pc-2: takes no jobs: a disk") == 2
    assert alert_count("the copy on pc-11 is not in use", "the copy on pc-12 is not in use") == 2


def test_a_problem_stays_the_same_alert_while_its_details_change():
    assert alert_count("the last backup has failed: a", "the last backup has failed: b") == 1
    assert alert_count("it needs 9.5 GiB", "it needs 10 GiB") == 1
    assert alert_count("a: takes no jobs: x", "a, b and 3 more: takes no jobs: y") == 1
    assert alert_count("a: refused", "a: timed out", fix="it is being retried; see: logs") == 1


def test_a_status_that_fails_shows_its_age_and_ends_no_problem(tmp_path, monkeypatch):
    monkeypatch.setattr(service, "RUN", tmp_path)
    monkeypatch.setattr(metrics, "of_queue", list)
    monitoring = service.Monitoring()
    monitoring.problems, monitoring.answered_at = ["earlier\n"], 5

    def exported(answer):
        monkeypatch.setattr(metrics, "of_agent", lambda: metrics.of_status(answer))
        monitoring.write_files(view_of("a", "ab"), True)
        return (tmp_path / "cluster.prom").read_text()

    assert exported({"error": "failed"}).endswith('status_read_seconds{node="a"} 5\nearlier\n')
    assert re.search(r'status_read_seconds{node="a"} \d{10}$', exported({}))
