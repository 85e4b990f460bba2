import os
import signal

from cluster_os.lister import Lister


def test_one_child_lists_the_folder_until_it_hangs(tmp_path):
    lister = Lister(tmp_path / "mount")
    assert not lister.answers(60)
    child = lister._child
    (tmp_path / "mount").mkdir()
    assert lister.answers(60)
    assert lister._child is child
    os.kill(child.pid, signal.SIGSTOP)
    os.waitpid(child.pid, os.WUNTRACED)
    assert not lister.answers(0.1)
    assert lister.answers(60)
