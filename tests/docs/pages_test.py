# SPDX-License-Identifier: Apache-2.0
"""Links and anchors lead somewhere, the index has every page, rows are short, and the page of a server's options is complete.

The program is named by ATOMIX_PROGRAM.
"""

import os
import re
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = sorted(ROOT.glob("docs/**/*.md"))
SOURCES = ("actors", "cmake", "command_line", "examples", "instrumentation", "net", "packaging", "raft", "resources",
           "server", "sim", "tests", "tools")
PAGES = [*ROOT.glob("*.md"), *MANUAL, *(page for folder in SOURCES for page in ROOT.glob(f"{folder}/**/*.md"))]


def prose(page: Path) -> str:
    return re.sub(r"^ *```.*?^ *```$", "", page.read_text(encoding="utf-8"), flags=re.S | re.M)


def anchors(page: Path) -> list[str]:
    """Those of the headings."""
    return [re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in re.findall(r"^#+ (.*)", prose(page), re.M)]


def links(page: Path) -> list[tuple[Path, str]]:
    """The file and the anchor of each link within the project."""
    found = re.findall(r"\]\(([^)#\s:]*)(?:#([^)]*))?\)", re.sub(r"`[^`\n]*`", "", prose(page)))
    return [((page.parent / path).resolve() if path else page, anchor) for path, anchor in found]


class Pages(unittest.TestCase):
    def test_links_and_anchors(self) -> None:
        broken = [f"{page}: {target}#{anchor}" for page in PAGES for target, anchor in links(page)
                  if not target.exists() or anchor and anchor not in anchors(target)]
        self.assertFalse(broken)

    def test_only_headings_are_anchors(self) -> None:
        explicit = [f"{page}: {tag}" for page in PAGES for tag in re.findall(r"<a\s[^>]*\b(?:id|name)\s*=[^>]*>", prose(page), re.I)]
        self.assertFalse(explicit, "remove the anchor, and point its links at a heading")

    def test_every_page_is_in_an_index(self) -> None:
        listed = {target for index in MANUAL if index.name == "README.md" for target, _ in links(index)}
        self.assertFalse(set(MANUAL) - listed - {ROOT / "docs/README.md"})

    def test_no_row_of_a_table_for_users_holds_a_paragraph(self) -> None:
        pages = [ROOT / "README.md", *(page for page in MANUAL if page.parent != ROOT / "docs/internals")]
        self.assertFalse([f"{page}: {row}" for page in pages for row in re.findall(r"^\|.{250,}", prose(page), re.M)],
                         "a row has more than 250 characters: move its details below the table")

    def test_the_options_of_a_server(self) -> None:
        usage = subprocess.check_output([os.environ["ATOMIX_PROGRAM"], "server", "--help"], text=True)
        options = dict(re.findall(r"^  (?:-\w,)?(--[\w-]+)(?: [A-Z:]+=(\S+))?", usage, re.M))
        rows = dict(re.findall(r"^\| `(--[\w-]+)[^|]*\|([^|]*)", prose(ROOT / "docs/operate/server_options.md"), re.M))
        self.assertIn("--id", options)
        self.assertEqual(set(rows), set(options))
        for option, default in options.items():
            if default:
                self.assertEqual(rows[option].strip(), f"`{default}`", option)


if __name__ == "__main__":
    unittest.main()
