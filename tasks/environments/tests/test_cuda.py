from ..controller import cuda


def test_the_oldest_driver_of_the_nodes_decides_unless_the_user_does(tmp_path, monkeypatch):
    monkeypatch.setattr(cuda, "OF_CLUSTER", tmp_path / "cuda")
    assert cuda.for_build("") == ""
    own = cuda.version_in("Driver Version      : 550.163.01\nCUDA Version        : 12.4\n")
    cuda.OF_CLUSTER.write_text(cuda.oldest([own, None, "12.10", "", "1.0; rm", 3]))
    assert [cuda.for_build(given) for given in ("", "11.8", "0")] == ["12.4", "11.8", ""]


def test_a_failing_driver_is_asked_once_a_minute_and_a_working_one_once(tmp_path, monkeypatch):
    program, now = tmp_path / "nvidia-smi", [1000.0]
    program.write_text(f"#!/bin/sh\necho >>{tmp_path}/calls\nexec /bin/cat {tmp_path}/report\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(cuda, "GPUS", tmp_path)
    monkeypatch.setattr(cuda.time, "monotonic", lambda: now[0])
    driver = cuda.Driver()
    assert [driver.version(), driver.version()] == ["", ""]
    (tmp_path / "report").write_text("CUDA Version : 12.4")
    for _ in range(2):
        now[0] += cuda.RETRY_S
        assert driver.version() == "12.4"
    assert (tmp_path / "calls").read_text() == "\n" * 2
