from ..hub.throttle import FORGET_S, Throttle


def test_parallel_guesses_from_any_address_get_five_tries_and_then_one_a_minute():
    throttle = Throttle()
    assert [throttle.attempt("ann", str(n), 0) for n in range(7)] == [0] * 5 + [4, 4]
    allowed = [now for now in range(200) if throttle.attempt("ann", "a", now) == 0]
    assert allowed == [4, 12, 28, 60, 120, 180]
    assert [throttle.attempt("ann", "a", 180 + FORGET_S) for _ in range(5)] == [0] * 5


def test_an_address_that_guesses_loses_its_free_tries_but_locks_nobody_out():
    throttle = Throttle()
    for _ in range(30):
        throttle.failed("room", 0)
    assert [throttle.attempt("ann", each, 0) for each in ("room", "room", "home")] == [0, 15, 0]
    throttle.succeeded("ann")
    assert throttle.attempt("ann", "room", 0) == 0
