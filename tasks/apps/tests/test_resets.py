import pytest

from ..controller import resets


class Api:
    def __init__(self, noted):
        self.account, self.deleted = {"metadata": {"annotations": {resets.RESET: noted}}}, []

    def call(self, method, path, *_):
        self.deleted += [path.split("/")[-2]] * (method == "DELETE")
        return self.account


@pytest.mark.parametrize(
    ("noted", "reset", "deleted", "after"),
    [("", "a", ["secrets", "serviceaccounts"], "a"), ("a", "a", [], "a"), ("a", "", [], "a")],
)
def test_a_token_ends_once_for_each_reset(noted, reset, deleted, after):
    api = Api(noted)
    body = resets.renew(api, "user-ann", "token", reset)
    assert (api.deleted, body["metadata"]["annotations"][resets.RESET]) == (deleted, after)
