"""MkDocs hooks that make a self-contained site from pages that are written for the repository.

Each file or folder that a page links to becomes a page below ``repository/``, except that a class
of the public Java API leads to its Javadoc.
"""

from __future__ import annotations

import os
import posixpath
import re
import subprocess
from pathlib import Path

from markdown import Extension, Markdown  # type: ignore[import-untyped]
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
JAVA_API_PAGE = DOCS / "guides/java-api.md"
JAVA_API_HEADING = "## Javadoc"
IMAGE_SUFFIXES = (".png", ".svg")
MAX_FILES_SHOWN = 30

FENCED_BLOCK = re.compile(r"(?ms)(^```.*?^```$)")
LINK_TARGET = re.compile(r"(?<=\]\()(?!\w+:)[^)#\s]+")
PAGE_LINK = re.compile(r"\[([^]]+)\]\(([^)#]+\.md)\)")
CODE_SPAN = re.compile(r"`[^`\n]+`")

Navigation = list[dict[str, "str | Navigation"]]


class NoHtmlBlocks(Extension):  # type: ignore[misc]
    """Turns off the parser of HTML blocks, which takes ``</dev/null`` in code for a tag."""

    def extendMarkdown(self, md: Markdown) -> None:
        md.preprocessors.deregister("html_block")


def on_config(config: MkDocsConfig) -> None:
    config["markdown_extensions"].append(NoHtmlBlocks())
    config["nav"] = navigation()


def navigation() -> Navigation:
    """Makes a tab of each section of the manual's index, and a group of each row of its tables."""
    tabs: Navigation = [{"Contents": "README.md"}]
    for section in (DOCS / "README.md").read_text().split("\n## ")[1:]:
        title, *lines = section.partition("\n### ")[0].splitlines()
        entries: Navigation = []
        for line in lines:
            pages: Navigation = [
                {text: site_path((DOCS / link).resolve())} for text, link in PAGE_LINK.findall(line)
            ]
            if pages and line.startswith("|"):
                pages = [{line.split("|")[1].strip(): pages}]
            entries += pages
        tabs.append({title: entries})
    return tabs


def on_files(files: Files, config: MkDocsConfig) -> None:
    """Adapts all pages, and adds what they link to, directly or through added pages."""
    pending = [DOCS / page.src_uri for page in files.documentation_pages()]
    seen = set(pending)
    while pending:
        source = pending.pop()
        uri = site_path(source)
        file = files.get_file_from_path(uri)
        if file is None:
            file = File.generated(config, uri, content="", inclusion=InclusionLevel.NOT_IN_NAV)
            files.append(file)
        if source.suffix == ".md":
            file.content_string = adapt_page(source)
            new = linked_paths(source) - seen
            seen |= new
            pending += new
        elif source.suffix in IMAGE_SUFFIXES:
            file.content_bytes = source.read_bytes()
        elif not is_public_class(source):  # on_post_build replaces the empty file of a class.
            file.content_string = source_page(source)


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, files: Files) -> None:
    """Lets the search rank the user's pages above the internals and the changelog."""
    if page.file.src_uri.startswith(("internals/", "repository/")):
        page.meta.setdefault("search", {"boost": 0.2})


def on_post_build(config: MkDocsConfig) -> None:
    """Adds the Javadoc of the public Java API."""
    jars = Path(os.environ["GLEANER_JARS"]).glob("*.jar")
    command = [
        *("javadoc", "-quiet", "-Werror", "-Xdoclint:all,-missing", "-notimestamp"),
        *("-encoding", "UTF-8", "-windowtitle", "Gleaner", "-d", f"{config.site_dir}/javadoc"),
        *("-classpath", os.pathsep.join(map(str, jars))),
        *sorted(str(path) for path in public_classes()),
    ]
    if subprocess.run(command).returncode != 0:
        raise PluginError("javadoc has failed.")


def is_public_class(path: Path) -> bool:
    return path.suffix == ".java" and path in public_classes()


def public_classes() -> set[Path]:
    """Returns the Java sources that the list of the public API links to."""
    section = JAVA_API_PAGE.read_text().partition(f"\n{JAVA_API_HEADING}\n")[2]
    links = LINK_TARGET.findall(section.partition("\n## ")[0])
    paths = {(JAVA_API_PAGE.parent / link).resolve() for link in links if link.endswith(".java")}
    if not paths:
        raise PluginError(f"{JAVA_API_PAGE} lists no class below '{JAVA_API_HEADING}'.")
    return paths


def linked_paths(page: Path) -> set[Path]:
    paths = set()
    for link in LINK_TARGET.findall(FENCED_BLOCK.sub("", page.read_text())):
        path = (page.parent / link).resolve()
        if not path.exists() or not path.is_relative_to(ROOT):
            raise PluginError(f"{page} links to {link}, which is not in the repository.")
        paths.add(path)
    return paths


def site_path(path: Path) -> str:
    """Returns the name under which MkDocs knows a file or folder of the repository."""
    name = path.relative_to(ROOT).as_posix()
    if is_public_class(path):
        return f"javadoc/{name.partition('src/main/java/')[2].removesuffix('.java')}.html"
    if path.suffix not in (".md", *IMAGE_SUFFIXES):
        return f"repository/{name}.md"
    return name.removeprefix("docs/") if path.is_relative_to(DOCS) else f"repository/{name}"


def adapt_page(page: Path) -> str:
    """Returns a page's Markdown with the site's links, and with its fenced blocks unchanged."""

    def site_link(link: re.Match[str]) -> str:
        target = site_path((page.parent / link[0]).resolve())
        return posixpath.relpath(target, posixpath.dirname(site_path(page)) or ".")

    def adapt_prose(text: str) -> str:
        # In a table, GitHub needs a backslash before a pipe in code, whereas MkDocs would show it.
        text = CODE_SPAN.sub(lambda code: code[0].replace(r"\|", "|"), text)
        return LINK_TARGET.sub(site_link, text)

    parts = FENCED_BLOCK.split(page.read_text())
    parts[::2] = map(adapt_prose, parts[::2])
    return "".join(parts)


def source_page(path: Path) -> str:
    """Returns a page that shows a file or a small folder, or lists the files of a large folder."""
    header = f"---\nsearch: {{exclude: true}}\n---\n# {path.relative_to(ROOT)}\n\n"
    if path.is_file():
        return header + code_block(path)
    git = ["git", "ls-files", "--cached", "--others", "--exclude-standard"]
    names = sorted(subprocess.check_output(git, cwd=path, text=True).splitlines())
    if len(names) > MAX_FILES_SHOWN:
        return header + "".join(f"- `{name}`\n" for name in names)
    return header + "".join(f"## `{name}`\n\n{code_block(path / name)}" for name in names)


def code_block(file: Path) -> str:
    try:
        text = file.read_text().rstrip()
    except UnicodeDecodeError:
        return "This is a binary file.\n\n"
    note = "This file is executable.\n\n" if os.access(file, os.X_OK) else ""
    return f"{note}`````{file.suffix[1:] or 'text'}\n{text}\n`````\n\n"
