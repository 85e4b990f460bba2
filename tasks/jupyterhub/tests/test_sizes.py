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
    assert sizes.outlook(size(1), []) == "later"


def test_a_notebook_goes_to_the_lesson_unless_only_kubernetes_can_start_it():
    size, none = {"cpus": 1, "memory": 1, "gpus": 0}, {"cpus": 0, "memory": 0, "gpus": 0}
    free = {"is_open": True, "total": size, "free": size}
    full = free | {"free": none}
    assert sizes.prefers_room(size, [free], [free]) and sizes.prefers_room(size, [full], [full])
    assert not sizes.prefers_room(size, [full], [free])
    assert not sizes.prefers_room(size, [full | {"total": none}, free | {"is_open": False}], [full])


def node(free, total=4, **more):
    return {"total": size(total, 64), "free": size(free, 64), "is_open": True} | more


@pytest.mark.parametrize(
    ("pods", "jobs", "best"),
    [
        ([node(2)], [node(4)], "kubernetes"),
        ([node(1)], [node(2)], "slurm"),
        ([node(0)], [node(0)], "kubernetes"),
        ([node(1, 1)], [node(0)], "slurm"),
        ([node(1, 1)], [node(4, takes_notebooks=False)], None),
        ([node(1, 1)], None, "slurm"),
        (None, [node(0)], "slurm"),
        (None, None, "kubernetes"),
        ([node(4)], [node(4, name="ours", is_reserved=True)], "slurm"),
        ([node(0)], [node(4, name="theirs", is_reserved=True)], "kubernetes"),
    ],
)
def test_a_notebook_goes_where_there_is_room(pods, jobs, best):
    places = {"kubernetes": pods, "slurm": jobs and sizes.with_room(jobs, {"ours"})}
    assert sizes.best_place(size(2), places) == best


def test_a_class_that_starts_between_two_reports_fills_both_places():
    reports, starts = {"kubernetes": [node(1)], "slurm": [node(1), node(2)]}, []
    for _ in range(6):
        places = {
            place: sizes.after_starts(nodes, [each for each in starts if each["where"] == place])
            for place, nodes in reports.items()
        }
        starts.append(size(0.5) | {"where": sizes.best_place(size(0.5), places)})
    assert [each["where"] for each in starts] == 2 * ["kubernetes"] + 3 * ["slurm"] + ["kubernetes"]


def test_with_hyper_threading_a_notebook_in_slurm_takes_a_whole_core():
    starts = 2 * [size(0.5) | {"where": "slurm"}]
    [after] = sizes.after_starts([node(6) | {"threads": 2}], starts)
    assert after["free"]["cpus"] == 2
