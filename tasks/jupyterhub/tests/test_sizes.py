import pytest

from ..hub import sizes

SIZES = [{"name": "Small", "cpus": 2, "memory": 4}]


def size(cpus, memory=1, gpus=0):
    return {"cpus": cpus, "memory": memory, "gpus": gpus}


def test_a_named_size_takes_only_the_hours_from_the_form():
    asked = {"size": "Small", "cpus": "64", "gpus": "8", "hours": "2"}
    assert sizes.checked(asked, SIZES, 24) == size(2, 4) | {"hours": 2}


def test_a_request_of_an_earlier_release_keeps_its_defaults():
    assert sizes.checked({"cpus": 0.5}, SIZES, 24) == size(0.5) | {"hours": 4}


@pytest.mark.parametrize(
    "asked", [{"size": "Huge"}, {"cpus": "nan"}, {"cpus": 0.3}, {"hours": 25}, {"gpus": [1]}]
)
def test_a_bad_request_is_refused(asked):
    with pytest.raises(ValueError):
        sizes.checked(asked, SIZES, 24)


@pytest.mark.parametrize(
    ("max_hours", "job_minutes", "hours"),
    [(24, 10080, 4), (24, 120, 2), (24, 100, 1.5), (1, 120, 1), (24, 10, 0.5)],
)
def test_the_default_hours_fit_the_time_limit_and_the_form(max_hours, job_minutes, hours):
    assert sizes.default_hours(max_hours, job_minutes) == hours


def test_limits_count_all_notebooks_of_a_user():
    assert sizes.above_limit(size(2), [size(2)], {"cpus": 4}) == ""
    assert "4 CPUs in all" in sizes.above_limit(size(2), [size(2.5)], {"cpus": 4})
    assert "1 at once" in sizes.above_limit(size(1), [size(1)], {"notebooks": 1})


def test_a_size_has_to_fit_one_node_and_a_closed_node_may_return():
    node = {"total": size(4), "free": size(2), "is_open": True}
    assert [sizes.outlook(size(n), [node, node]) for n in (2, 3, 5)] == ["now", "later", "never"]
    assert sizes.outlook(size(1), [node | {"is_open": False}]) == "later"


def node(free, total=4, **more):
    return {"total": size(total, 64), "free": size(free, 64), "is_open": True} | more


@pytest.mark.parametrize(
    ("pods", "jobs", "small", "large"),
    [
        ("now", "now", "kubernetes", "slurm"),
        ("later", "now", "slurm", "slurm"),
        ("now", "later", "kubernetes", "kubernetes"),
        ("later", "later", "kubernetes", "slurm"),
        ("unknown", "later", "slurm", "slurm"),
        ("never", "unknown", "slurm", "slurm"),
        ("never", "never", None, None),
    ],
)
def test_a_notebook_goes_where_there_is_room(pods, jobs, small, large):
    outlooks = {"kubernetes": pods, "slurm": jobs}
    assert [sizes.best_place(outlooks, is_small) for is_small in (True, False)] == [small, large]


def test_a_lesson_closes_its_nodes_to_others_and_starts_count_before_slurm_lists_them():
    nodes = [node(4, name="theirs", is_reserved=True), node(2, name="ours", is_reserved=True)]
    nodes = sizes.with_room(nodes, {"ours"})
    after = [sizes.after_starts(nodes, count * [size(0.5)]) for count in range(3)]
    assert [sizes.outlook(size(1), each) for each in after] == ["now", "now", "later"]


def test_with_hyper_threading_a_notebook_in_slurm_takes_a_whole_core():
    starts = 2 * [size(0.5)]
    [after] = sizes.after_starts([node(6) | {"threads": 2}], starts)
    assert after["free"]["cpus"] == 2


@pytest.mark.parametrize(
    ("asked", "advice"),
    [
        (size(64), "8 CPUs, 1 GiB of memory"),
        (size(2, 500), "2 CPUs, 31.5 GiB of memory"),
        (size(8, 2, 4), "4 CPUs, 2 GiB of memory, 1 GPU"),
        (size(64, 500), "4 CPUs, 31.5 GiB of memory"),
    ],
)
def test_a_refusal_names_the_nearest_size_that_fits_one_node(asked, advice):
    rooms = [size(8, 7.7), size(4, 31.9, 1)]
    text = sizes.nearest(asked, lambda each: any(sizes.fits(each, room) for room in rooms))
    assert text == f" The nearest size that fits: {advice}."


def test_a_refusal_names_no_size_if_none_fits():
    assert sizes.nearest(size(2), lambda _: False) == ""
