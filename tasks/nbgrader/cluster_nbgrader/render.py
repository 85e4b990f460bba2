"""Turns notebook cells into HTML that has no script and needs no network.

A student wrote them. So the HTML is cleaned here, and shown only where the browser runs no script.
"""

import base64
import re
import signal
from collections.abc import Callable
from html import escape
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import bleach
from bs4 import BeautifulSoup
from nbconvert.filters.markdown_mistune import IPythonRenderer, MarkdownWithMath
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import get_lexer_by_name

MAX_TEXT = 100_000
MAX_IMAGE_BYTES = 2 * 2**20
# Of the processor. One answer that a parser chokes on must not hide those of the class.
MAX_SECONDS = 3
IMAGES = {".png": "png", ".jpg": "jpeg", ".jpeg": "jpeg", ".gif": "gif", ".svg": "svg+xml"}
TAGS = """b blockquote br code dd del div dl dt em h1 h2 h3 h4 h5 h6 hr i img li ol p pre s span strong
    sub sup table tbody td tfoot th thead tr u ul math menclose mfrac mi mn mo mover mpadded mphantom
    mroot mrow mspace msqrt mstyle msub msubsup msup mtable mtd mtext mtr munder munderover""".split()
ATTRIBUTES = """accent alt class colspan columnalign display displaystyle fence form height
    linethickness mathvariant maxsize minsize rowspan start stretchy width""".split()
POLICY = "default-src 'none'; img-src data:; style-src 'unsafe-inline'"
STYLE = Path(__file__).with_name("page.css").read_text() + HtmlFormatter().get_style_defs(
    ".highlight"
)
Cell = dict[str, Any]


def formula(tex: str, display: str) -> str:
    """As MathML, which browsers draw by themselves. Otherwise as its source."""
    try:
        # An environment that an earlier release has packed lacks it.
        from latex2mathml.converter import convert

        return str(convert(tex, display=display))
    except Exception:
        return f"<code>${escape(tex)}$</code>"


class Renderer(IPythonRenderer):
    def inline_math(self, body: str) -> str:
        return formula(body, "inline")

    def block_math(self, body: str) -> str:
        return formula(body, "block")

    def latex_environment(self, name: str, body: str) -> str:
        is_single = name.rstrip("*") in ("equation", "displaymath")
        return formula(body if is_single else f"\\begin{{{name}}}{body}\\end{{{name}}}", "block")

    def image(self, text: str, url: str, title: str | None = None) -> str:
        return f'<img src="{escape(url)}" alt="{escape(text)}">'


def text_of(value: object) -> str:
    """A notebook's file has a text as a list of lines."""
    return "".join(map(str, value)) if isinstance(value, list) else str(value)


def plain(text: str, kind: str = "") -> str:
    text = re.sub(r"\x1b\[[\d;]*[A-Za-z]", "", text)
    cut = "\n(The rest is not shown.)" * (len(text) > MAX_TEXT)
    return f'<pre class="{kind}">{escape(text[:MAX_TEXT])}{cut}</pre>'


def data_address(bundle: dict[str, Any]) -> str:
    """Of the first picture among an output's or attachment's forms, or ""."""
    for kind in IMAGES.values():
        if content := text_of(bundle.get(f"image/{kind}", "")):
            is_text = kind == "svg+xml" and "<" in content
            content = base64.b64encode(content.encode()).decode() if is_text else content
            if len(content) <= MAX_IMAGE_BYTES * 4 / 3:
                return f"data:image/{kind};base64,{''.join(content.split())}"
    return ""


def picture(address: str, cell: Cell, folder: Path) -> str:
    """As a data address. A file has to lie in the notebook's own folder."""
    if address.startswith("data:"):
        return address
    if address.startswith("attachment:"):
        name = unquote(address.removeprefix("attachment:"))
        return data_address(cell.get("attachments", {}).get(name, {}))
    path = (folder / unquote(address)).resolve()
    kind = IMAGES.get(path.suffix.lower())
    if kind and path.is_relative_to(folder.resolve()) and path.is_file():
        with path.open("rb") as file:
            content = base64.b64encode(file.read(MAX_IMAGE_BYTES + 3)).decode()
        return data_address({f"image/{kind}": content})
    return ""


def cleaned(html: str, cell: Cell, folder: Path) -> str:
    def is_allowed(tag: str, name: str, value: str) -> bool:
        return name in ATTRIBUTES or (tag, name, value[:11]) == ("img", "src", "data:image/")

    page = BeautifulSoup(html, "html.parser")
    for each in page(["script", "style"]):
        each.decompose()
    for each in page("img"):
        address = str(each.get("src", ""))
        each["src"] = picture(address, cell, folder)
        if not each["src"]:
            each.replace_with(f"[The picture {address[:100]} cannot be shown.]")
    options = {"tags": TAGS, "attributes": is_allowed, "protocols": ["data"], "strip": True}
    return str(bleach.clean(str(page), **options))


def or_plain(text: str, convert: Callable[[], str]) -> str:
    """The text itself, if it cannot be converted in time."""

    def give_up(*_: object) -> None:
        raise TimeoutError

    signal.signal(signal.SIGVTALRM, give_up)
    try:
        # It repeats, because `formula` catches the first.
        signal.setitimer(signal.ITIMER_VIRTUAL, MAX_SECONDS, 0.1)
        try:
            return convert()
        finally:
            signal.setitimer(signal.ITIMER_VIRTUAL, 0)
    except Exception:
        return plain(text)


def markdown(text: str, cell: Cell, folder: Path) -> str:
    renderer = Renderer(escape=False, exclude_anchor_links=True)
    convert = MarkdownWithMath(renderer=renderer).render
    return or_plain(text, lambda: cleaned(convert(text), cell, folder))


def output_html(output: dict[str, Any], folder: Path) -> str:
    if output["output_type"] == "stream":
        return plain(text_of(output["text"]))
    if output["output_type"] == "error":
        return plain("\n".join(output["traceback"]) or output["ename"], "error")
    forms = output["data"]
    if address := data_address(forms):
        return f'<img src="{escape(address)}" alt="A plot">'
    if text := text_of(forms.get("text/html", "")):
        return or_plain(text, lambda: cleaned(text, {}, folder))
    if text := text_of(forms.get("text/markdown") or forms.get("text/latex", "")):
        return markdown(text, {}, folder)
    return plain(text_of(forms.get("text/plain", "")))


def cell_html(cell: Cell, folder: Path, language: str) -> str:
    text = text_of(cell["source"])
    if cell["cell_type"] == "markdown":
        return markdown(text, cell, folder)
    code = or_plain(text, lambda: highlight(text, get_lexer_by_name(language), HtmlFormatter()))
    return code + "".join(output_html(each, folder) for each in cell.get("outputs", []))


def language_of(notebook: Any) -> str:
    return str(notebook["metadata"].get("kernelspec", {}).get("language", "python"))


def document(title: str, body: str, kind: str = "page") -> str:
    return f"""<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="{POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{escape(title)}</title><style>{STYLE}</style></head>
<body class="{kind}">{body}</body></html>
"""
