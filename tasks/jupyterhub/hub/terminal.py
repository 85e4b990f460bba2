"""A job's output as a terminal would show it: in colour, and with a progress bar's last state."""

import re
from itertools import groupby, repeat
from operator import itemgetter

# A control sequence, a title or link, another escape, a control character, or text.
TOKEN = re.compile(
    r"\x1b\[([0-?]*)[ -/]*([@-~])|\x1b\][^\a\x1b\n]*\a?|\x1b[ -/]*[0-~]?|([\r\n\b])"
    r"|([^\x00-\x08\n-\x1f]+)"
)
# Bootstrap's, which suit both themes. Black and white are the page's own colour.
COLOURS = ["", "danger", "success", "warning", "primary", "danger", "info", ""]
# A colour, and whether it is bold.
Style = tuple[str, bool]


def style_after(style: Style, codes: str) -> Style:
    colour, is_bold = style
    # One of 256 colours, or of all. The first 16 are the usual ones.
    for code in re.findall(r"[34]8[;:](?:5[;:]\d+|2(?:[;:]+\d+){3})|\d+", codes) or ["0"]:
        first, *rest = (int(each[-4:]) for each in re.findall(r"\d+", code))
        if first in (0, 1, 22):
            is_bold = first == 1
        if first == 38 and len(rest) == 2 and rest[1] < 16:
            colour = COLOURS[rest[1] % 8]
        elif first in (0, 38, 39):
            colour = ""
        elif first // 10 in (3, 9) and first % 10 < 8:
            colour = COLOURS[first % 10]
    return colour, is_bold


def pieces_of(output: str) -> list[tuple[str, Style]]:
    lines: list[list[tuple[str, Style]]] = [[]]
    row, column, style = 0, 0, ("", False)
    for codes, command, control, text in TOKEN.findall(output):
        line = lines[row]
        column = min(column, len(line))
        if text:
            line[column : column + len(text)] = zip(text, repeat(style))
            column += len(text)
        elif control == "\n":
            row, column = row + 1, 0
            lines += [[]] * (row == len(lines))
        elif control or command == "G":
            column = max(column - 1, 0) if control == "\b" else 0
        elif command == "m":
            style = style_after(style, codes)
        elif command == "K":
            del line[0 if codes == "2" else column :]
        elif command == "A":
            row = max(row - (int(codes[-4:]) if codes.isdecimal() else 1), 0)
    cells = [cell for line in lines for cell in (*line, ("\n", ("", False)))][:-1]
    return [("".join(map(itemgetter(0), own)), key) for key, own in groupby(cells, itemgetter(1))]
