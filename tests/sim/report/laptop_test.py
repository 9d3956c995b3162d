# SPDX-License-Identifier: Apache-2.0
"""The report of a lost write of Redis, with its eight nodes, in a browser on a laptop's screen."""

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

from webdriver import Browser, wait_until

PROGRAM = os.environ.get("ATOMIX", "atomix")
SYSTEM = pathlib.Path(__file__).resolve().parents[3] / "examples/systems/redis/sentinel.toml"
WIDTH, HEIGHT = 1366, 657
VIEW = """return [view.cursor, Math.round(view.from), Math.round(view.to), view.selection, view.tab, [...view.nodes], view.kind, view.query,
                  view.lines.length]"""


class Laptop(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="atomix-report-")))
        command = [PROGRAM, "sim", "--system", os.path.relpath(SYSTEM, cls.folder), "--seeds", "1..50", "--report", "report"]
        done = subprocess.run(command, cwd=cls.folder, capture_output=True, text=True, timeout=280)
        cls.loss = re.search(r'the last read of ("k\d+") lacks (\d+)', done.stdout)
        assert cls.loss, done.stdout + done.stderr
        cls.url = (cls.folder / "report/latest/timeline.html").as_uri()
        cls.browser = Browser(WIDTH, HEIGHT)
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        self.open(self.url)
        self.addCleanup(lambda: self.assertEqual(self.browser.complaints(), []))

    def open(self, url):
        self.browser.open("about:blank")
        self.browser.open(url)
        self.browser.frame()

    def box(self, css):
        return self.browser.script("return document.querySelector(arguments[0]).getBoundingClientRect().toJSON()", css)

    def test_the_finding_and_all_lanes_are_in_sight(self):
        b = self.browser
        self.assertIn(self.loss[0], b.text("header"))
        self.assertLess(self.box("header")["height"], 60)
        page = b.script("return [document.documentElement.scrollWidth, document.documentElement.scrollHeight]")
        self.assertEqual(page, [WIDTH, HEIGHT])
        self.assertEqual(b.script("return [place.lanes.length, $('stage').scrollTop]"), [8, 0])
        self.assertLessEqual(b.script("return place.bottom"), self.box("#stage")["height"])

    def test_it_opens_on_the_read_and_the_lost_append_which_lead_to_each_other(self):
        b = self.browser
        self.assertTrue(b.script("const [read] = record.blamed; return view.from <= read.proof.call && read.ret <= view.to"))
        self.assertRegex(b.text("#selection"), rf'(?s)^Impossible.*\["r" {self.loss[1]} .*Came first')
        b.click("#selection .jump")
        self.assertRegex(b.text("#selection"), rf'(?s)^client.*\["append" {self.loss[1]} {self.loss[2]}\].*Contradicted by')
        b.click("#selection .jump")
        self.assertIn("Impossible", b.text("#selection strong"))

    def test_the_panels_can_be_resized_and_the_axis_stays_while_lanes_scroll(self):
        b = self.browser
        side, drawer = self.box("#side")["width"], self.box("#drawer")["height"]
        b.drag("#side-edge", 0, 0, -100)
        b.drag("#drawer-edge", 0, 0, 0, down=-200)
        self.assertAlmostEqual(self.box("#side")["width"], side + 100, delta=2)
        self.assertAlmostEqual(self.box("#drawer")["height"], drawer + 200, delta=2)
        self.assertGreater(b.script("$('stage').scrollTop = 1000; return $('stage').scrollTop"), 100)
        self.assertEqual(self.box("#ruler")["top"], self.box("#stage")["top"])

    def test_the_log_of_a_node_is_read_at_full_width_to_its_end(self):
        b = self.browser
        b.click("#tab-trace")
        b.click("#trace-nodes [data-lane='0']")
        b.click("#trace-kind [value=log]")
        self.assertGreater(self.box("#trace-rows span")["width"], 1000)
        lines = [line.split(maxsplit=3)[3] for line in (self.folder / "report/latest/trace").read_text().splitlines()
                 if line.split()[1:3] == ["db1", "log"]]
        self.assertGreater(len(lines), 60)
        self.assertRegex(b.text("#trace-note"), f"^{len(lines)} of ")
        for top, row, line in ((0, "first", lines[0]), (10**6, "last", lines[-1])):
            b.script("$('trace-view').scrollTop = arguments[0]", top)
            b.frame()
            self.assertEqual(b.text(f"#trace-rows > :{row}-child span").split(), line.split())

    def test_a_link_leads_to_the_same_view(self):
        b = self.browser
        b.type("#search", "ready & <b>")
        b.click("#trace-nodes [data-lane='1']")
        b.click("#trace-kind [value=log]")
        b.click("#evidence .jump")
        b.click("#zoom-in")
        shown = b.script(VIEW)
        wait_until(lambda: b.script("return location.hash === addressOfView()"), "the address")
        self.open(b.script("return location.href"))
        self.assertEqual(b.script(VIEW), shown)

    def test_a_short_link_leads_to_a_moment_and_wrong_fields_are_ignored(self):
        self.open(self.url + "#at=2.5&from=x&select=call-99999999&tab=constructor&node=nobody&kind=none")
        cursor, start, end, *rest = self.browser.script(VIEW)
        self.assertEqual(cursor, 2.5e9)
        self.assertTrue(start <= cursor <= end)
        self.assertEqual(rest[:4], [None, "summary", [], ""])

    def test_its_command_repeats_the_failure_from_another_directory(self):
        command = self.browser.script("return $('command').value")
        variables = {**os.environ, "PATH": f"{os.path.dirname(PROGRAM)}:{os.environ['PATH']}"}
        done = subprocess.run(command, shell=True, cwd="/", env=variables, capture_output=True, text=True, timeout=100)
        self.assertIn(self.loss[0], done.stdout, done.stderr)


if __name__ == "__main__":
    unittest.main()
