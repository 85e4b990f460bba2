"""Turns a history into the lines and axes of small SVG plots."""

import math
from typing import Any

WIDTH, HEIGHT = 300, 100
# The title, the top of the axis if it is fixed, and the series with their labels.
PLOTS: list[tuple[str, float, dict[str, str]]] = [
    ("Use in %", 100, {"cpu": "CPUs", "memory": "memory"}),
    ("Jobs", 0, {"running": "running", "waiting": "waiting"}),
    ("Nodes", 0, {"nodes": "up"}),
]


def path_of(points: list[float | None], top: float) -> str:
    """A gap in the data is a gap in the line, and a single point is a dot."""
    parts, is_drawing = [], False
    for at, value in enumerate(points):
        if value is not None:
            place = f"{WIDTH * (at + 1) / len(points):.1f} {HEIGHT * (1 - value / top):.1f}"
            parts.append(f"L{place}" if is_drawing else f"M{place}h0")
        is_drawing = value is not None
    return "".join(parts)


def ticks_of(span_s: float) -> list[tuple[float, str]]:
    """The positions and labels of the time axis: now, and up to three round times before."""
    unit_s, unit = (
        (60, "min") if span_s < 7200 else (3600, "h") if span_s < 172800 else (86400, "d")
    )
    span = span_s / unit_s
    step = next((each for each in (1, 2, 3, 6, 12) if span < 4 * each), 30)
    return [
        (round(WIDTH * (1 - ago / span), 1), f"{ago} {unit} ago" if ago else "now")
        for ago in range(0, int(span) + 1, step)
    ]


def plots_of(series: dict[str, list[float | None]]) -> list[dict[str, Any]]:
    plots = []
    for title, fixed_top, labels in PLOTS:
        points = {
            label: [None if each is None else each * (fixed_top or 1) for each in series[name]]
            for name, label in labels.items()
        }
        known = {label: [e for e in own if e is not None] for label, own in points.items()}
        if not any(known.values()):
            continue
        highest = max(max(own, default=0) for own in known.values())
        # Even, so that the middle of the axis is a whole number.
        top = fixed_top or 2 * max(1, math.ceil(highest / 2))
        lines = [
            {"label": label, "path": path_of(points[label], top), "max": max(own)}
            | {"last": points[label][-1]}
            for label, own in known.items()
            if own
        ]
        plots.append({"title": title, "top": top, "lines": lines})
    return plots
