from ..controller.pod_cores import confine


def test_pods_have_the_cores_that_no_job_has_and_all_if_there_are_none(tmp_path):
    def write(name, text):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    def after_job(job, cpus):
        write(f"system.slice/slurmstepd.scope/job_{job}/cpuset.cpus", f"{cpus}\n")
        confine(tmp_path, tmp_path / "marks")
        return (tmp_path / "kubepods.slice/cpuset.cpus").read_text()

    write("cpuset.cpus.effective", "0-5\n")
    write("kubepods.slice/cpuset.cpus", "")
    write("marks/8", "")
    write("marks/3", "")
    assert after_job(8, "0") == ""
    assert [each.name for each in tmp_path.glob("marks/*")] == ["8"]
    assert after_job(9, "1-2,4") == "0,3,5"
    (tmp_path / "marks/8").unlink()
    assert after_job(10, "3,5") == "0,1,2,3,4,5"
