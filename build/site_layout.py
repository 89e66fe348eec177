"""An MkDocs hook that gives the site the layout of the repository.

MkDocs reads only docs/, but the manual also links to pages outside of it. With the same layout,
one link works in a checkout, in a package and on the site.
"""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parent.parent
CONTENT = ["*.md", "LICENSE", "docs/**/*.*", "bench/RESULTS.md", "bench/*.svg", "packaging/*.yaml"]
LINK = re.compile(r"(?<!!)\[([^]]+)]\(([^):#\s]+)(?:#[^)\s]*)?\)")


def on_files(files, config):
    theme = [file for file in files if file.src_dir != config.docs_dir]
    content = [
        File(path.relative_to(ROOT).as_posix(), str(ROOT), config.site_dir, config.use_directory_urls)
        for pattern in [*CONTENT, config.theme["logo"]]
        for path in sorted(ROOT.glob(pattern))
    ]
    return Files(theme + content)


def on_page_markdown(markdown, page, config, files):
    """Turns links to source code into text. Broken links stay, so that MkDocs reports them."""

    def unlink(link):
        target = posixpath.normpath(posixpath.join(posixpath.dirname(page.file.src_uri), link[2]))
        if target in files.src_uris or not (ROOT / target).exists():
            return link[0]
        return link[1] if target in link[1] else f"{link[1]} (`{target}`)"

    return LINK.sub(unlink, markdown)
