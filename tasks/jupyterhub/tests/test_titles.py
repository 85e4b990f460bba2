import re
from pathlib import Path

import pytest

# `make test` installs it, with the group `nbgrader` of pyproject.toml.
jinja2 = pytest.importorskip("jinja2")

HUB_PAGE = "<title>{% block title %}{% endblock %}</title>"


@pytest.mark.parametrize(
    ("page", "title"),
    [("help.html", "Q &amp; A"), ("keys.html", "SSH keys"), ("password.html", "Password")],
)
def test_a_page_has_its_own_title(page, title):
    own = jinja2.FileSystemLoader(Path(__file__).parents[1] / "hub/templates")
    loader = jinja2.ChoiceLoader([own, jinja2.DictLoader({"templates/page.html": HUB_PAGE})])
    template = jinja2.Environment(loader=loader, autoescape=True).get_template(page)
    html = template.render(cluster_name="Lab", text='<h1 id="q">Q &amp; A</h1>\n<p>More</p>')
    assert re.findall("<title>(.*)</title>", html) == [f"{title} · Lab"]
