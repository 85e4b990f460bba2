"""What needs no SLURM. test/lab/job-pages.test.ts has the rest."""

import json
import subprocess

import pytest
from cluster_os.system import Failure

from ..cluster_job import environments, output, runs, sweep
from ..controller.gate_jobs import count_of, duration, parse
from ..hub.reasons import explain
from ..hub.terminal import pieces_of


def test_a_job_name_cannot_forge_a_row():
    text = "7_[3-9%2]<m>a|b\n8|c<m>PENDING<m>\n9<m><m>CANCELLED by 0<m>"
    assert parse(text, "<m>", ["id", "name", "state"]) == [
        {"id": "7_[3-9%2]", "count": 7, "name": "a|b\n8|c", "state": "PENDING", "by": ""},
        {"id": "9", "count": 1, "name": "", "state": "CANCELLED", "by": "0"},
    ]


def test_times_have_one_format():
    times = ["0:37", "1:02:03", "2-01:00:09", "INVALID"]
    assert list(map(duration, times)) == ["0:00:37", "1:02:03", "49:00:09", "INVALID"]


def test_each_task_of_an_array_counts():
    ids = ["7", "7_3", "7_[4]", "7_[1-2,4,8-20]", "7_[1-19:2%4]"]
    assert list(map(count_of, ids)) == [1, 1, 1, 16, 10]


@pytest.mark.parametrize(
    ("job", "expected"),
    [
        ({"state": "OUT_OF_MEMORY"}, "It ran out of memory: it had 512 MiB."),
        ({"state": "CANCELLED", "note": "stopped: it fills /tmp"}, "has stopped: it fills /tmp."),
        ({"state": "FAILED", "code": ":0"}, "It has failed."),
        ({"start": str(365 * 86400)}, "no estimate"),
        ({"note": "longest gap: 59"}, "will never start"),
        ({"note": "longest gap: 60", "start": "600"}, "in about 10 min"),
    ],
)
def test_an_explanation_has_only_what_slurm_has_recorded(job, expected):
    usual = {"state": "PENDING", "reason": "Reservation", "note": "", "start": "N/A"}
    usual |= {"limit": "1:00:00", "asked": "cpu=1,mem=512M", "nodes": "node1"}
    assert expected in explain(usual | job, 0)


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        ("10%\r100%\nend\r\n", "100%\nend\n"),
        ("long line\r\x1b[Kab\bc", "ac"),
        ("a 1\nb 1\x1b[A\ra 2\n", "a 2\nb 1"),
        ("\x1b]0;title\a\x1b[?25l\x1b(Bx\ty\0\x1b[9Az", "x\tyz"),
    ],
)
def test_output_is_shown_as_in_a_terminal(written, shown):
    assert "".join(text for text, _ in pieces_of(written)) == shown


def test_output_keeps_its_colours():
    assert pieces_of("\x1b[1;31ma\x1b[38;2;1;0;32mb\x1b[22;38;5;10mc\x1b[md") == [
        ("a", ("danger", True)),
        ("b", ("", True)),
        ("c", ("success", False)),
        ("d", ("", False)),
    ]


def test_a_path_from_the_history_is_found_with_either_quote(tmp_path):
    (tmp_path / 'a`"[1]').touch()
    assert output.existing(tmp_path / 'a""[1]') == tmp_path / 'a`"[1]'


def test_parameters_are_those_of_the_tagged_cell():
    source = ["a: int = 1\n", "é.x <- 'b'\n", "if a == 2:\n", "  c = 3\n", "# d = 4"]
    cells = [{"source": "z = 0"}, {"metadata": {"tags": ["parameters"]}, "source": source}]
    assert sweep.parameters_of({"cells": cells}) == {"a": "1", "é.x": "'b'"}


def test_values_make_every_combination():
    assert sweep.tasks_of({"a": "1, TRUE", "b": "'x, y', [2]", "c": " "}) == [
        {"a": 1, "b": "x, y"},
        {"a": 1, "b": [2]},
        {"a": True, "b": "x, y"},
        {"a": True, "b": [2]},
    ]
    with pytest.raises(Failure, match="1,024 combinations"):
        sweep.tasks_of(dict.fromkeys("abcdefghij", "1, 2"))


@pytest.mark.parametrize(
    "text", ["red", "1/3", "007", "1] + [2", "{1: 2}", "1e999", "# 1", "id(1)"]
)
def test_a_value_is_never_guessed(text):
    with pytest.raises(Failure, match="a: give numbers"):
        sweep.values_of("a", text)


def test_amounts_become_options():
    fields = {"cpus": "2", "memory": "1.5", "gpus": "0", "hours": "1.1"}
    assert runs.amount_options(fields) == ["--cpus-per-task=2", "--mem=1536M", "--time=66"]
    for bad in ({"cpus": "1.5"}, {"memory": "0"}, {"hours": "-1"}, {"hours": "nan"}):
        with pytest.raises(Failure, match="number above 0"):
            runs.amount_options(bad)


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("USER", "lise")
    monkeypatch.setattr(environments, "MODULES", tmp_path / "modules")
    monkeypatch.setattr(environments, "KERNELS", tmp_path / "kernels")
    return tmp_path


def test_a_scripts_name_and_arguments_stay_text(home):
    name = "-$(id) 'é\".sh"
    (home / name).write_text('#SBATCH -o own\nprintf "%s|" "$0" "$@"\n#SBATCH --late\n')
    fields = {"file": name, "environment": "-", "arguments": "'a  b' ';id'"}
    run = runs.Run({"fields": fields, "earlier": None})
    assert run.words == ["sbatch", f"--job-name={name}", "_id_é_.runs/1/job.sh"]
    assert "\n#SBATCH -o own\n" in run.script and "--late" not in run.script
    printed = subprocess.check_output(["bash", "-c", run.script], cwd=home, text=True)
    assert printed.endswith(f"{home}/{name}|a  b|;id|")


def test_a_second_run_proposes_twice_what_was_lacking(home):
    (home / "n.ipynb").write_text(json.dumps({"cells": [], "metadata": {}}))
    run = {"fields": {"file": "n.ipynb", "memory": "1.5", "hours": "2"}, "tasks": [{}, {}]}
    earlier = {"run": run, "states": {"1": "COMPLETED", "2": "OUT_OF_MEMORY"}}
    form = runs.form({"fields": {"again": "7"}, "earlier": earlier})
    assert (form["fields"]["memory"], form["fields"]["hours"], form["completed"]) == ("3", "2", 1)


def test_a_notebooks_copy_has_none_of_its_earlier_outputs(home):
    cell = {"cell_type": "code", "metadata": {}, "source": "1", "outputs": [{"text": "old"}]}
    (home / "n.ipynb").write_text(json.dumps({"cells": [cell], "metadata": {}}))
    fields = {"file": "n.ipynb", "environment": environments.NATIVE}
    runs.Run({"fields": fields, "earlier": None}).write(home)
    assert json.loads((home / "input.ipynb").read_text())["cells"] == [cell | {"outputs": []}]
