"""The stick's live.txt, which this PC also serves to those that it boots over the network."""

from cluster_os import live
from cluster_os.system import read_text, write_file


def read(key: str) -> str:
    """Empty if there is no such line."""
    lines = (line.partition(" ") for line in read_text(live.TERMS).splitlines())
    return next((value.strip() for name, _, value in lines if name == key), "")


def write(key: str, value: str) -> None:
    others = [line for line in read_text(live.TERMS).splitlines() if not line.startswith(f"{key} ")]
    write_file(live.TERMS, "\n".join([*others, f"{key} {value}\n"]), 0o644)
