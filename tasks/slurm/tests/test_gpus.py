"""The files are written here in the drivers' formats. No real card is run."""

import subprocess
from pathlib import Path

import pytest

PROGRAM = Path(__file__).parent.parent / "gpus"


def nvidia(slot, model, minor, excluded="No"):
    text = f"Model: \t\t {model}\nBus Type: \t PCIe\nDevice Minor: \t {minor}\n"
    return {
        f"proc/driver/nvidia/gpus/0000:{slot}:00.0/information": f"{text}GPU Excluded:\t {excluded}\n"
    }


def amd(node, target, minor):
    text = f"simd_count 4\ngfx_target_version {target}\nvendor_id 4098\ndrm_render_minor {minor}\n"
    return {f"sys/class/kfd/kfd/topology/nodes/{node}/properties": text}


INTEL = {"dev/dri/renderD128": "", "sys/class/drm/renderD128/device/vendor": "0x8086\n"}


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (INTEL, []),
        (
            nvidia("01", "NVIDIA GeForce RTX 3090", 1) | nvidia("02", "Tesla T4", 0),
            ["/dev/nvidia0:t4", "/dev/nvidia1:rtx_3090"],
        ),
        (
            nvidia("01", "NVIDIA A100-SXM4-40GB", 0) | amd(1, 100306, 128),
            ["/dev/nvidia0:a100_sxm4_40gb"],
        ),
        (INTEL | amd(0, 0, 0) | amd(1, 90010, 129), ["/dev/dri/renderD129:gfx90a"]),
        (amd(1, 110000, 128), ["/dev/dri/renderD128:gfx1100"]),
        (nvidia("01", "NVIDIA L4", 0, "Yes"), []),
        (nvidia("01", '"; File=/etc/shadow', 0), ["/dev/nvidia0:file_etc_shadow"]),
    ],
)
def test_gpus_are_listed_with_their_models(tmp_path, files, expected):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert subprocess.check_output([PROGRAM, tmp_path], text=True).split() == expected
