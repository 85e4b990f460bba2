import os

from ..controller import folder_times
from ..controller.system import MOUNT
from .views import A


def test_the_top_folder_and_those_that_the_healer_has_merged_are_checked(tmp_path, monkeypatch):
    brick, log = tmp_path / "brick", tmp_path / "log"
    monkeypatch.setattr("tasks.shared.controller.folder_times.HEALER_LOG", log)
    monkeypatch.setattr("tasks.shared.controller.folder_times.TIMES", "user.mdata")

    def set_ctime(folder, seconds):
        os.setxattr(folder, "user.mdata", b"\1" + bytes(8) + seconds.to_bytes(8, "big") + bytes(40))

    (brick / ".glusterfs/aa/aa").mkdir(parents=True)
    (brick / ".glusterfs/aa/aa" / A).symlink_to("../../../thesis")
    (brick / "thesis").mkdir()
    set_ctime(brick, 0)
    set_ctime(brick / "thesis", 0)
    merged = folder_times.MergedFolders()
    assert merged.damaged(str(brick)) == [MOUNT]
    set_ctime(brick, 1)
    log.write_text(f"Completed full entry selfheal on {A}. sources= sinks=0 1 2\n")
    assert merged.damaged(str(brick)) == merged.damaged(str(brick)) == [MOUNT / "thesis"]
    set_ctime(brick / "thesis", 1)
    assert merged.damaged(str(brick)) == []
