"""MkDocs hooks that build the site from pages that are written for the repository.

MkDocs checks the links between pages, and PagesTest also checks their anchors.
Mermaid diagrams stay text: the theme would fetch their renderer, and search fails if it cannot.
"""

import pathlib
import posixpath
import re
from typing import Any

from markdown_it import MarkdownIt
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File

ROOT = pathlib.Path(__file__).resolve().parents[2]
MANUAL = ROOT / "ops/docs"
RELATIVE_LINK = re.compile(r"(?<=\]\()([\w./-]+)(#[\w-]+)?(?=\))")


def listed_pages(text: str, directory: str = "") -> list[dict[str, str]]:
    """Returns the title and path of each page that begins a list item or a table row."""
    return [{title: directory + path}
            for title, path in re.findall(r"(?m)^[-|] \[(.*?)\]\((.*?)\)", text)]


def anchor(heading: str, separator: str = "-") -> str:
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)


def on_config(config: Any) -> None:
    """Takes the navigation from the two index pages."""
    sections = (MANUAL / "README.md").read_text("utf-8").split("\n## ")[1:]
    chapters = {section.partition("\n")[0]: listed_pages(section) for section in sections}
    internals = (MANUAL / "internals/README.md").read_text("utf-8")
    chapters["Internals"] += listed_pages(internals, "internals/")
    config["nav"] = ["README.md"] + [{name: pages} for name, pages in chapters.items()]
    config["mdx_configs"]["toc"] = {"slugify": anchor}


def on_page_markdown(markdown: str, page: Any, config: Any, files: Any) -> str:
    """Adds the source files that a page links to, as text files, and links to those copies."""
    if not page.parent and not page.is_homepage:
        raise PluginError(f"no index page lists {page.file.src_uri}")
    directory = posixpath.dirname(page.file.src_uri)

    def link(match: re.Match[str]) -> str:
        target = (MANUAL / directory / match[1]).resolve()
        if target.is_relative_to(MANUAL) or not target.is_file():
            return match[0]
        copy = File(f"source/{target.relative_to(ROOT)}.txt", "", config["site_dir"], False)
        copy.abs_src_path = str(target)
        if not files.get_file_from_path(copy.src_uri):
            files.append(copy)
        return posixpath.relpath(copy.src_uri, directory or ".")

    return RELATIVE_LINK.sub(link, markdown)


def on_page_content(_html: str, page: Any, **_: Any) -> str:
    """Renders the page as CommonMark. MkDocs' own dialect breaks lists that contain blocks."""
    def link(match: re.Match[str]) -> str:
        path = re.sub(r"README\.md$", "index.html", match[1])
        return re.sub(r"\.md$", ".html", path) + (match[2] or "")

    parser = MarkdownIt().enable("table")
    tokens = parser.parse(RELATIVE_LINK.sub(link, page.markdown))
    for token, following in zip(tokens, tokens[1:]):
        if token.type == "heading_open":
            token.attrSet("id", anchor(following.content))
    return parser.renderer.render(tokens, parser.options, {})
