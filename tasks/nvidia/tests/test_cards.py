"""The files are written here in the kernel's format. No real card is run."""

import json
import subprocess
from pathlib import Path

ROLE = Path(__file__).parent.parent
DEVICES = {
    "0000:00:02.0": ("0x8086", "0x030000"),
    "0000:01:00.0": ("0x10de", "0x030000"),
    "0000:01:00.1": ("0x10de", "0x040300"),
    "0000:3b:00.0": ("0x10de", "0x030200"),
}


def test_cards_are_found_and_one_without_its_driver_is_reported(tmp_path):
    def status():
        return json.loads(subprocess.check_output([ROLE / "publish", tmp_path]))["status"]

    assert status() == ""
    for address, values in DEVICES.items():
        folder = tmp_path / "sys/bus/pci/devices" / address
        folder.mkdir(parents=True)
        for name, value in zip(("vendor", "class"), values, strict=True):
            (folder / name).write_text(f"{value}\n")
    found = subprocess.check_output([ROLE / "cards", tmp_path], text=True)
    assert found.split() == ["0000:01:00.0", "0000:3b:00.0"]
    assert "upgrade --system" in status()
    (tmp_path / "proc/driver/nvidia/gpus").mkdir(parents=True)
    assert status() == ""
