"""Makes a site of pages that are written to be read in the repository, so that they need no markup for MkDocs."""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

HERE = Path(__file__).resolve().parent
JAVADOC = HERE.parents[2] / "target/javadoc"


def on_config(config):
    """Takes the navigation from the headings of docs/README.md, and from the links that begin its list items."""
    config.nav = [{"Home": "README.md"}]
    for line in Path(config.docs_dir, "README.md").read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            pages = part = []
            config.nav.append({line[3:]: part})
        elif line.startswith("### "):
            pages = []
            part.append({line[4:]: pages})
        elif link := re.match(r"- \[(.+?)]\((\w[^)#]*\.md)\)", line):
            pages.append({link[1].replace("`", ""): link[2]})


def on_files(files, config):
    """Adds the style sheet and the Javadoc, whose licences in Markdown must not become pages of the manual."""
    files.append(File.generated(config, "layout.css", abs_src_path=str(HERE / "layout.css")))
    for path in JAVADOC.rglob("*"):
        if path.is_file():
            name = path.relative_to(JAVADOC.parent).as_posix()
            files.append(File.generated(config, re.sub(r"\.md$", ".txt", name), abs_src_path=str(path)))


def on_page_markdown(markdown, page, config, files):
    page.meta["search"] = search_settings(page.file.src_uri)
    folder = posixpath.dirname("docs/" + page.file.src_uri)
    return re.sub(r"(?<=]\()\.\./[^)]*", lambda link: link_on_site(link[0], folder, config), markdown)


def search_settings(page):
    """Ranks the guides before the reference, and leaves out the pages that only mention a topic."""
    if page.startswith("adr/") or page == "README.md":
        return {"exclude": True}
    return {"boost": 0.7} if page.startswith("reference/") else {}


def link_on_site(link, folder, config):
    """Points a link to a public Java source at its Javadoc, and any other link that leaves docs at the repository."""
    path = posixpath.normpath(posixpath.join(folder, link))
    if path.startswith("docs/"):
        return link
    source = re.fullmatch(r"(?!samples|proof|.*/(?:internal|cli)/).*/src/main/java/(.*)\.java", path)
    if source:
        return posixpath.relpath(f"docs/javadoc/{source[1].replace('package-info', 'package-summary')}.html", folder)
    return config.extra["sources"] + path


def on_post_build(config):
    """Puts questions.js in front of the theme's search worker, which has no setting for queries."""
    (worker,) = Path(config.site_dir).glob("assets/javascripts/workers/search.*.min.js")
    worker.write_bytes((HERE / "questions.js").read_bytes() + worker.read_bytes())
