# SPDX-License-Identifier: Apache-2.0
"""Builds the site, follows all its links, and uses it in a real browser, without a web server.

With ATOMIX_SCREENSHOTS=DIR it leaves pictures of what it saw there.
"""

import functools
import html
import os
import re
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote, urlsplit

from scratch_project import ROOT, output_of, run_script, scratch_project

sys.path += [str(ROOT / "tests/sim/report"), str(ROOT / "tests/tools")]
from cluster import wait_until  # noqa: E402
from webdriver import Browser  # noqa: E402

SKIPPED = 77  # SKIP_RETURN_CODE of the test
MANUAL = sorted(ROOT.glob("docs/**/*.md"))


def page_of(source: Path) -> str:
    return source.relative_to(ROOT).with_suffix(".html").as_posix().replace("README.html", "index.html")


@functools.cache
def anchors_of(page: Path) -> set[str]:
    return set(re.findall(r' (?:id|name)="([^"]*)"', page.read_text(encoding="utf-8")))


@functools.cache
def exists(folder: Path, address: str) -> bool:
    url = urlsplit(html.unescape(address))
    target = Path(os.path.normpath(folder / unquote(url.path)))
    # Doxygen leaves out a few of its own anchors, such as those of friends. These links open the top of the right page.
    return target.is_file() and (not url.fragment or target.parent.name == "api" or unquote(url.fragment) in anchors_of(target))


class BuiltSite(unittest.TestCase):
    site: Path
    browser: Browser

    @classmethod
    def setUpClass(cls) -> None:
        folder = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="atomix-test-"))
        cls.site = Path(folder, "manual")
        output_of("site", "--out", cls.site)
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)

    def tearDown(self) -> None:
        self.assertEqual(self.browser.complaints(), [])

    def open(self, page: str) -> None:
        self.browser.open((self.site / page).as_uri())

    def wait_for(self, css: str, count: int = 1) -> None:
        script = "return document.querySelectorAll(arguments[0]).length"
        wait_until(lambda: int(self.browser.script(script, css)) >= count, f"the page has {css}")

    def look(self, name: str) -> None:
        if folder := os.environ.get("ATOMIX_SCREENSHOTS"):
            self.browser.screenshot(f"{folder}/site-{name}.png")


class LinksAndSearch(BuiltSite):
    def test_no_link_is_dead_and_nothing_comes_from_other_hosts(self) -> None:
        wrong = set()
        for page in self.site.rglob("*.html"):
            for tag, address in re.findall(r'<(\w+)[^<>]* (?:href|src)="([^"]+)"', page.read_text(encoding="utf-8")):
                if urlsplit(address).scheme:
                    is_good = tag == "a" or address.startswith("javascript:")
                else:
                    is_good = exists(page.parent, page.name + address if address.startswith("#") else address)
                if not is_good:
                    wrong.add(f"{page.relative_to(self.site)}: {address}")
        self.assertEqual(sorted(wrong)[:20], [])

    def test_the_navigation_has_every_page_of_the_manual(self) -> None:
        listed = re.findall(r'href="([^"]+)" class="md-nav__link', (self.site / "index.html").read_text(encoding="utf-8"))
        self.assertEqual(set(map(page_of, MANUAL)) - set(listed), set())

    def test_search_finds_a_page(self) -> None:
        self.open("docs/use/api_reference.html")
        self.browser.type(".md-search__input", "backups")
        self.wait_for(f'.md-search-result__link[href^="{self.site.as_uri()}/docs/operate/backups.html"]')
        self.look("search")


class DiagramsAndReference(BuiltSite):
    def test_every_diagram_is_drawn_and_its_page_fits_a_phone(self) -> None:
        self.addCleanup(self.browser.size, 1280, 900)
        self.browser.size(390, 800)
        diagrams = {page: count for page in MANUAL if (count := page.read_text(encoding="utf-8").count("```mermaid"))}
        self.assertTrue(diagrams)
        for page, count in diagrams.items():
            self.open(page_of(page))
            self.wait_for('.diagram > svg[aria-roledescription]:not([aria-roledescription="error"])', count)
            self.assertLessEqual(self.browser.script("return document.documentElement.scrollWidth"), 390)
            self.browser.script("document.querySelector('.diagram').scrollIntoView({block: 'center'})")
            self.look(page.stem)

    def test_the_reference_opens(self) -> None:
        self.open("docs/use/api_reference.html")
        self.browser.click(".md-button")
        self.browser.click('.contents a[href="classatomix_1_1client.html"]')
        self.assertIn("connect", self.browser.text(".contents"))
        self.look("reference")


class Mistakes(unittest.TestCase):
    def refusal(self, files: dict[str, str]) -> str:
        root = scratch_project(self, ["tools/site"], {"tools/setup": "#!/bin/sh\n", "build/mermaid/package/LICENSE": "", **files})
        done = run_script("site", root=root)
        self.assertEqual(done.returncode, 1)
        self.assertTrue(all((root / path).exists() for path in files))
        return str(done.stderr)

    def test_a_folder_with_other_files_is_not_replaced(self) -> None:
        self.assertIn("is not an earlier site", self.refusal({"build/site/notes.txt": ""}))

    def test_a_dead_link_is_named(self) -> None:
        self.assertIn("docs/a.md links to b.md", self.refusal({"docs/a.md": "# A\n`[](auto)` [b](b.md#c)\n"}))


if __name__ == "__main__":
    if not (ROOT / "build/mermaid/package").exists():
        print("skipped: Mermaid is missing; tools/setup --site installs it")
        sys.exit(SKIPPED)
    unittest.main()
