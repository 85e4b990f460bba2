from controller import cuda


def test_the_oldest_driver_of_the_nodes_decides_unless_the_user_does(tmp_path, monkeypatch):
    monkeypatch.setattr(cuda, "OF_CLUSTER", tmp_path / "cuda")
    assert cuda.for_build("") == ""
    own = cuda.version_in("Driver Version      : 550.163.01\nCUDA Version        : 12.4\n")
    cuda.OF_CLUSTER.write_text(cuda.oldest([own, None, "12.10", "", "1.0; rm", 3]))
    assert [cuda.for_build(given) for given in ("", "11.8", "0")] == ["12.4", "11.8", ""]
