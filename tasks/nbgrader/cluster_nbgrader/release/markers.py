"""The lines that enclose solutions, hidden tests and mark schemes, in cells and in other files."""

import re

from cluster_os.system import Failure

KINDS = ("SOLUTION", "HIDDEN TESTS", "MARK SCHEME")
EXACT = re.compile(f"(BEGIN|END) ({'|'.join(KINDS)})")
GAP = r"[^a-z\d\n]*"
# A line that was meant as one, such as in small letters or with a no-break space.
SIMILAR = re.compile(
    f"(?im)^{GAP}(?:begin|start|end){GAP}(?:of{GAP})?"
    f"(?:solution|hidden{GAP}test|mark(?:ing)?{GAP}scheme)s?{GAP}$"
)
STUBS = {".py": ["# YOUR CODE HERE", "raise NotImplementedError()"], ".r": ["# YOUR CODE HERE"]}


def has_solution(content: bytes) -> bool:
    return b"BEGIN SOLUTION" in content


def regions_in(text: str) -> set[str]:
    """Their kinds. Failure: a line has no partner."""
    found, inside = set(), ""
    for word, kind in EXACT.findall(text):
        if word == "END" and inside != kind:
            raise Failure(f"END {kind} has no beginning; add the line ### BEGIN {kind} above it")
        if word == "BEGIN" and inside:
            break
        inside = kind if word == "BEGIN" else ""
        found.add(kind)
    if inside:
        raise Failure(f"BEGIN {inside} has no end; add the line ### END {inside}")
    return found


def check_none_left(text: str) -> None:
    if found := SIMILAR.search(text):
        raise Failure(
            f"students would get the line {found[0].strip()!r} and what it encloses; write it as "
            "### BEGIN SOLUTION or ### BEGIN HIDDEN TESTS, with the same line with END"
        )


def without_regions(content: bytes, suffix: str) -> bytes:
    """The students' version of a file that is no notebook. Its other bytes stay as they are."""
    if any(f"BEGIN {each}".encode("utf-16-le")[:-1] in content for each in KINDS):
        raise Failure("its solution cannot be taken out of UTF-16; save the file as UTF-8")
    if not re.search(rb"(?i)solution|hidden|scheme", content):
        return content
    # Latin-1 keeps every byte.
    text, kept, is_inside = content.removeprefix(b"\xef\xbb\xbf").decode("latin-1"), [], False
    if not regions_in(text):
        check_none_left(text)
        return content
    for line in re.findall(r"[^\r\n]*(?:\r\n?|\n)|[^\r\n]+", text):
        if not (found := EXACT.search(line)):
            kept += [line] * (not is_inside)
            continue
        is_inside = found[1] == "BEGIN"
        if found[0] == "BEGIN SOLUTION":
            indent, end = line[: -len(line.lstrip())], line[len(line.rstrip("\r\n")) :]
            stub = [indent + each + end for each in STUBS.get(suffix.lower(), [])]
            kept += stub or [line.replace(found[0], "YOUR CODE HERE")]
    check_none_left(text := "".join(kept))
    return text.encode("latin-1")
