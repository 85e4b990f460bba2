import metrics
from cluster_os.view import Node, Servers, View
from service import is_sender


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
    assert text == 'cluster_os_problem{source="x",what="a\\"} 1 forged{a=\\"\\\\; b"} 1\n'
