# SPDX-License-Identifier: Apache-2.0
"""Opens reports in a real browser and uses them as a reader would: of a made-up run, and of real ones.

With ATOMIX_SCREENSHOTS=DIR it leaves pictures of what it saw there.
"""

import os
import pathlib
import subprocess
import tempfile
import unittest

from webdriver import KEYS, Browser, Missing

SIM = os.environ.get("ATOMIX_SIM", "atomix-sim")
WRITE_SAMPLE = os.environ.get("ATOMIX_WRITE_SAMPLE", "write_sample_report")
WRITE_NODES = os.environ.get("ATOMIX_WRITE_NODES", "write_node_report")
LEFT = 64  # pixels that the names of lanes take


def write(folder, *more):
    done = subprocess.run([WRITE_SAMPLE, folder, *more], check=True, capture_output=True, text=True, timeout=30)
    return pathlib.Path(done.stdout.strip()).resolve().as_uri()


class Report(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory(prefix="atomix-report-")
        cls.addClassCleanup(cls.folder.cleanup)
        cls.url = write(os.path.join(cls.folder.name, "bad"))
        cls.valid_url = write(os.path.join(cls.folder.name, "good"), "valid")
        try:
            cls.browser = Browser()
        except Missing as missing:
            raise AssertionError(str(missing)) from None
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        self.browser.prefer("light")
        self.browser.size(1280, 900)
        self.browser.open(self.url)
        self.browser.frame()
        self.addCleanup(self.no_complaints)

    def no_complaints(self):
        self.assertEqual(self.browser.complaints(), [])

    def cursor(self):
        return float(self.browser.text("#cursor-time").removesuffix(" s"))

    def window(self):
        return self.browser.script("return [view.from / 1e9, view.to / 1e9]")

    def arrows(self):
        return int(self.browser.script("return document.getElementById('canvas').dataset.arrows"))

    def picture(self):
        return self.browser.script("return document.getElementById('canvas').toDataURL()")

    def test_it_says_what_is_wrong(self):
        b = self.browser
        self.assertIn("Violation", b.text("#verdict"))
        self.assertIn("seed 42", b.text("#title"))
        self.assertIn("linearizability", b.text("#findings"))
        self.assertIn("had been written and confirmed", b.text("#findings"))
        self.assertIn("Every call must look as if", b.text("#findings"))
        self.assertTrue(b.script("return document.getElementById('command').value").startswith("atomix sim --seed 42"))
        self.assertIn("messages", b.text("#figures"))
        self.assertEqual(b.script("return document.title"), "Violation – 5 replicas, 3 clients, faults for 60 s")

    def test_it_starts_at_the_violation_and_explains_it(self):
        b = self.browser
        start, end = self.window()
        self.assertLess(end - start, 5)
        self.assertTrue(start < 32.31 < end)
        self.assertIn("Impossible: c3 r1 get()", b.text("#selection"))
        self.assertIn("c3 got get() → 337 after set(342) was acknowledged.", b.text("#selection"))
        b.script("select(null)")
        b.frame()
        self.assertNotIn("Impossible", b.text("#selection"))
        b.click("#violation")
        self.assertIn("Impossible", b.text("#selection"))

    def test_a_violation_at_the_end_is_shown_at_a_call_with_an_unknown_outcome(self):
        called = self.browser.script("""
            record.impossible.length = 0;
            record.calm = record.findings[0].at = record.duration;
            record.calls.forEach((call, i) => { call.outcome = i === 5 ? 'info' : 'ok'; });
            showViolation();
            return record.calls[5].call / 1e9""")
        self.browser.frame()
        self.assertAlmostEqual(self.cursor(), called, places=5)

    def test_the_panel_shows_the_moment_of_the_cursor(self):
        b = self.browser
        table = b.text("#state")
        for word in ("leader", "follow", "term", "committed up to", "r1 set"):
            self.assertIn(word, table)
        self.assertEqual(b.script("return document.querySelectorAll('#state td.role.leader').length"), 2)
        b.click("#tab-trace")
        self.assertIn("r1 get gives", b.text("#trace"))
        b.click("#tab-story")
        self.assertIn("Fault isolated-leader: n1 reaches no other replica", b.text("#story"))
        b.click("#entries-conflict")
        self.assertGreaterEqual(b.script("return document.querySelectorAll('#state td.other').length"), 1)
        self.assertIn("900001", b.text("#state"))

    def test_the_slider_moves_the_cursor(self):
        b = self.browser
        before = self.cursor()
        b.script("const s = document.getElementById('slider'); s.value = 250; s.dispatchEvent(new Event('input'))")
        b.frame()
        self.assertAlmostEqual(self.cursor(), 15.0, delta=0.1)
        self.assertNotEqual(before, self.cursor())
        start, end = self.window()
        self.assertTrue(start <= self.cursor() <= end)
        self.assertIn("down", b.text("#state"))  # n4 has no power
        self.assertEqual(b.script("return document.getElementById('slider').getAttribute('aria-valuetext')"),
                         b.text("#cursor-time"))

    def test_the_slider_can_be_dragged(self):
        width = self.browser.script("return document.getElementById('slider').clientWidth")
        before = self.cursor()
        middle = self.browser.script("return (view.cursor / record.duration - 0.5)")
        self.browser.drag("#slider", int(middle * (width - 14)), 0, -width // 5)
        self.assertLess(self.cursor(), before - 5)

    def test_search_finds_the_impossible_call(self):
        b = self.browser
        b.click("#whole")
        b.script("moveCursor(0)")
        b.type("#search", "impossible")
        self.assertRegex(b.text("#hits"), r"^\d+ hits?$")
        b.type("#search", KEYS["enter"])
        self.assertAlmostEqual(self.cursor(), 32.31, places=2)
        self.assertRegex(b.text("#hits"), r"^\d+ of \d+$")
        self.assertTrue(b.script("return record.calls[view.selection.i].impossible"))
        b.type("#search", KEYS["escape"])
        self.assertEqual(b.text("#hits"), "")

    def test_search_filters_the_trace(self):
        b = self.browser
        b.type("#search", "n3 vote-reply")
        self.assertIn("match", b.text("#trace-note"))
        lines = b.script("return [...$('trace-rows').children].map((row) => row.textContent)")
        self.assertTrue(lines and all("vote-reply" in line and "n3" in line for line in lines))
        b.type("#search", "nothing like that")
        self.assertEqual(b.text("#hits"), "no hits")
        self.assertIn("No line", b.text("#trace"))

    def test_search_finds_messages(self):
        b = self.browser
        b.type("#search", "append-reply n4")
        self.assertTrue(b.script("return view.hits.some((h) => h.kind === 'message')"))

    def test_the_line_of_the_trace_that_is_clicked_is_marked(self):
        b = self.browser
        b.click("#tab-trace")
        chosen = b.script(
            "const i = record.log.findIndex((l, k) => l.at === record.log[k + 1].at); moveCursor(record.log[i].at); return i")
        b.frame()
        b.click(f"#trace [data-i='{chosen}']")
        self.assertEqual(b.script("return Number(document.querySelector('#trace .now').dataset.i)"), chosen)
        self.assertIn(b.script("return record.texts[record.log[arguments[0]].words]", chosen), b.text("#selection"))

    def test_toggles_hide_arrows(self):
        b = self.browser
        all_of_them, picture = self.arrows(), self.picture()
        self.assertGreater(all_of_them, 100)
        b.click("#show-swallowed")
        without = self.arrows()
        self.assertLess(without, all_of_them)
        self.assertNotEqual(self.picture(), picture)
        self.assertEqual(b.script("return document.getElementById('show-swallowed').getAttribute('aria-pressed')"), "false")
        b.click("#show-arrived")
        self.assertEqual(self.arrows(), 0)
        b.click("#show-swallowed")
        b.click("#show-arrived")
        self.assertEqual(self.arrows(), all_of_them)
        for layer in ("disk", "faults", "clocks"):
            before = self.picture()
            b.click(f"#show-{layer}")
            self.assertNotEqual(self.picture(), before, layer)

    def test_zoom(self):
        b = self.browser
        length = lambda: self.window()[1] - self.window()[0]
        at_first = length()
        b.click("#zoom-in")
        self.assertAlmostEqual(length(), at_first / 2, places=6)
        b.click("#zoom-out")
        self.assertAlmostEqual(length(), at_first, places=6)
        b.wheel("#canvas", 100, 0, -200)
        self.assertLess(length(), at_first)
        b.click("#whole")
        self.assertEqual(self.window(), [0, 60])
        self.assertEqual(b.script("return document.getElementById('canvas').dataset.density"), "1")
        b.wheel("#canvas", 100, 0, 200)
        self.assertEqual(self.window(), [0, 60])
        b.click("#violation")
        self.assertAlmostEqual(length(), at_first, places=6)

    def test_dragging_moves_time_and_a_click_the_cursor(self):
        start = self.window()[0]
        self.browser.drag("#canvas", 100, 0, 100)
        self.assertLess(self.window()[0], start)
        before = self.cursor()
        self.browser.drag("#canvas", -150, 20, 0)
        self.assertNotEqual(self.cursor(), before)

    def test_keys(self):
        b = self.browser
        before = self.cursor()
        b.type("#canvas", KEYS["right"])
        self.assertGreater(self.cursor(), before)
        b.type("#canvas", KEYS["left"] + KEYS["left"])
        self.assertLess(self.cursor(), before)
        length = self.window()[1] - self.window()[0]
        b.type("#canvas", "+")
        self.assertAlmostEqual(self.window()[1] - self.window()[0], length / 2, places=6)
        b.type("#canvas", "0")
        self.assertEqual(self.window(), [0, 60])
        at = self.cursor()
        b.type("#canvas", "n")
        self.assertGreater(self.cursor(), at)
        b.type("#canvas", "v")
        self.assertLess(self.window()[1] - self.window()[0], 5)
        b.type("#canvas", "/")
        self.assertEqual(b.script("return document.activeElement.id"), "search")

    def test_the_pointer_is_told_what_it_is_on(self):
        b = self.browser
        b.size(1280, 1100)  # all lanes fit, so none is scrolled away
        b.frame()
        y = b.script("const r = document.getElementById('canvas').getBoundingClientRect();"
                     "return place.lanes[0].y + 15 - r.height / 2")
        b.hover("#canvas", 40, round(y))
        self.assertIn("n1: leader, term 3", b.text("#tip"))

    def test_story_and_order_lead_to_places(self):
        b = self.browser
        b.click("#tab-story")
        b.click("#story .leader button")
        self.assertLess(self.cursor(), 1)
        b.click("#violation")
        b.click("#tab-order")
        self.assertIn("fits nowhere", b.text("#order"))
        self.assertEqual(b.script("return document.getElementById('resource').value"), "r1")
        b.click("#order tr:first-child")
        self.assertTrue(b.script("return record.calls[view.selection.i].order > 0"))

    def test_help_and_about(self):
        b = self.browser
        self.assertFalse(b.shown("#help"))
        b.click("#tab-help")
        self.assertIn("still open when the run ended", b.text("#help"))
        b.click("#tab-about")
        self.assertFalse(b.shown("#help"))
        self.assertIn("9f3c51d207abe864", b.text("#about"))
        self.assertIn("isolated-leader", b.text("#plan"))

    def test_light_and_dark(self):
        b = self.browser
        theme = "return document.documentElement.dataset.theme"
        self.assertEqual(b.script(theme), "light")
        light = self.picture()
        b.click("#theme")
        self.assertEqual(b.script(theme), "dark")
        self.assertNotEqual(self.picture(), light)
        b.prefer("dark")
        b.open(self.url)
        b.frame()
        self.assertEqual(b.script(theme), "dark")

    def test_every_button_has_a_name_and_every_id_is_unique(self):
        nameless = self.browser.script(
            "return [...document.querySelectorAll('button, input, select')].filter((e) => !(e.textContent.trim() ||"
            " e.getAttribute('aria-label') || e.labels && e.labels.length)).map((e) => e.outerHTML)")
        self.assertEqual(nameless, [])
        doubled = self.browser.script(
            "const ids = [...document.querySelectorAll('[id]')].map((e) => e.id);"
            "return ids.filter((id, i) => ids.indexOf(id) !== i)")
        self.assertEqual(doubled, [])

    def test_it_fits_and_asks_for_nothing(self):
        b = self.browser
        self.assertLessEqual(b.script("return document.documentElement.scrollWidth"), 1280)
        self.assertEqual(b.script("return performance.getEntriesByType('resource').length"), 0)
        b.size(800, 700)
        b.frame()
        self.assertLessEqual(b.script("return document.documentElement.scrollWidth"), 800)

    def test_a_valid_run(self):
        b = self.browser
        b.open(self.valid_url)
        b.frame()
        self.assertIn("Valid", b.text("#verdict"))
        self.assertIn("Every check passed", b.text("#headline"))
        self.assertEqual(self.window(), [0, 60])
        self.assertFalse(b.shown("#violation"))
        self.assertEqual(b.script("return view.selection"), None)

    def test_screenshots(self):
        folder = os.environ.get("ATOMIX_SCREENSHOTS")
        for scheme in ("light", "dark"):
            self.browser.prefer(scheme)
            self.browser.open(self.url)
            self.browser.frame()
            path = os.path.join(folder or self.folder.name, f"report-{scheme}.png")
            self.browser.screenshot(path)
            self.assertGreater(os.path.getsize(path), 20000)


class RealRun(unittest.TestCase):
    """Reports that `atomix sim` wrote: of a run with a planted bug, and of a clean one."""

    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory(prefix="atomix-report-")
        cls.addClassCleanup(cls.folder.cleanup)
        cls.report("bad", "--seeds", "1..40", "--time", "20s", "--bug", "retry-applied-twice", code=1)
        cls.bad = cls.first_that_a_client_can_tell("bad")
        cls.good = cls.report("good", "--seed", "1", "--focus", "none", "--time", "60s", "--nodes", "5", code=0)
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)

    @classmethod
    def report(cls, name, *arguments, code):
        folder = os.path.join(cls.folder.name, name)
        command = [SIM, "sim", *arguments, "--report", folder, "--reports-max", "12"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=600)  # for the thread sanitizer
        if done.returncode != code:
            raise AssertionError(f"exit code {done.returncode}: {done.stdout}{done.stderr}")
        return (pathlib.Path(folder) / "latest" / "timeline.html").resolve().as_uri()

    @classmethod
    def first_that_a_client_can_tell(cls, name):
        """Much is noticed before it harms anybody: of those runs the history is fine."""
        for history in sorted((pathlib.Path(cls.folder.name) / name / "atomix-sim").glob("seed-*/history.edn")):
            if subprocess.run([SIM, "check", history], capture_output=True, timeout=100).returncode == 1:
                return (history.parent / "timeline.html").resolve().as_uri()
        raise AssertionError("no history is invalid")

    def show(self, url, picture):
        b = self.browser
        b.prefer("light")
        b.size(1280, 900)
        b.open(url)
        b.frame()
        self.addCleanup(lambda: self.assertEqual(b.complaints(), []))
        if os.environ.get("ATOMIX_SCREENSHOTS"):
            b.screenshot(os.path.join(os.environ["ATOMIX_SCREENSHOTS"], picture))
        return b

    def test_a_stranger_is_told_what_went_wrong(self):
        b = self.show(self.bad, "real-bug.png")
        self.assertRegex(b.text("#headline"), r"^[A-Z].*\.$")
        self.assertIn("a command that is sent again is applied again", b.text("#planted"))
        self.assertIn("--bug retry-applied-twice", b.script("return document.getElementById('command').value"))
        self.assertGreater(b.script("return record.impossible.length"), 0)
        self.assertIn(b.script("return record.impossible[0].resource"), b.text("#what-client-saw"))

    def test_it_opens_at_the_impossible_call_with_its_explanation_in_sight(self):
        b = self.show(self.bad, "real-bug.png")
        self.assertTrue(b.script("const c = record.impossible[0]; return view.from <= c.ret && c.ret <= view.to"))
        self.assertIn("Impossible:", b.text("#selection"))

    def test_clues_lead_to_faults_and_back(self):
        b = self.show(self.bad, "real-bug.png")
        at = "return view.cursor"
        violation = b.script(at)
        if b.script("return record.faults.length") > 0:
            b.click("#faults-before .jump")
            self.assertLess(b.script(at), violation)
        b.click("#what-client-saw .jump")
        self.assertAlmostEqual(b.script(at), violation, delta=1e6)

    def test_what_replicas_did_is_there(self):
        b = self.show(self.bad, "real-bug.png")
        for list_name in ("messages", "disk", "calls", "entries", "log", "clocks"):
            self.assertGreater(b.script(f"return record.{list_name}.length"), 10, list_name)
        self.assertTrue(b.script("return record.rolesOf.some((own) => own.some((r) => r.role === 'leader' && r.term > 0))"))

    def test_a_clean_minute_of_five_replicas_is_quick(self):
        b = self.show(self.good, "real-clean.png")
        self.assertIn("Valid", b.text("#verdict"))
        self.assertEqual(b.script("return record.impossible.length"), 0)
        self.assertGreater(b.script("return record.messages.length"), 10000)
        # Seconds, on a machine that is busy; what a picture takes is what one feels.
        self.assertLess(b.script("const t = performance.timing; return t.domComplete - t.navigationStart"), 10000)
        took = "const t = performance.now(); drawPicture(); return performance.now() - t"
        self.assertLess(min(b.script(took) for _ in range(5)), 400)


class OwnNodes(unittest.TestCase):
    """Reports of an experiment without a cluster: a store that forgets its values in a crash."""

    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory(prefix="atomix-report-")
        cls.addClassCleanup(cls.folder.cleanup)
        cls.lost, cls.claim = cls.report("lost"), cls.report("claim")
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)

    @classmethod
    def report(cls, name):
        environment = {**os.environ, "ATOMIX_REPORT": os.path.join(cls.folder.name, name)}
        done = subprocess.run([WRITE_NODES, name], env=environment, cwd=cls.folder.name, check=True, capture_output=True,
                              text=True, timeout=100)
        return pathlib.Path(done.stdout.splitlines()[-1]).resolve()

    def show(self, page):
        b = self.browser
        b.size(1280, 900)
        b.open(page.as_uri())
        b.frame()
        self.addCleanup(lambda: self.assertEqual(b.complaints(), []))
        if os.environ.get("ATOMIX_SCREENSHOTS"):
            b.screenshot(os.path.join(os.environ["ATOMIX_SCREENSHOTS"], f"nodes-{page.parents[2].name}.png"))
        return b

    def test_it_opens_at_the_impossible_call(self):
        b = self.show(self.lost)
        self.assertTrue(b.script("return view.cursor === record.findings[0].at && view.cursor === record.impossible[0].ret"))
        self.assertRegex(b.text("#selection"), r"Impossible: user\d key/. read\(\) → 0")
        self.assertIn("no order of the calls explains", b.text("#headline"))
        self.assertIn("server1: primary", b.text("#tags-then"))

    def test_it_opens_at_a_failed_claim(self):
        b = self.show(self.claim)
        self.assertTrue(b.script("return view.cursor === record.findings[0].at"))
        self.assertIn("the <u>audit</u> passes", b.text("#headline"))
        self.assertIn("auditor1: the <u>audit</u> passes", b.text("#selection"))

    def test_nodes_have_lanes_with_tags_lines_and_messages(self):
        b = self.show(self.lost)
        self.assertEqual(b.script("return record.lanes.map((l) => l.name)"), ["server1", "user1", "user2"])
        self.assertEqual(b.script("return record.rolesOf[0].filter((s) => s.to - s.from > 1e7).map(nodeText).slice(0, 3)"),
                         ["primary", "down", "primary"])
        self.assertIn("server1 primary", b.text("#nodes"))
        b.click("#tab-story")
        self.assertIn("server1 is now tagged primary", b.text("#story"))
        labels = b.script("return [...record.messages.label].map((l) => record.texts[l])")
        self.assertTrue(any(l.startswith("<i>says</i> ") for l in labels))
        self.assertTrue(any(l[0].isdigit() and "key/b" in l for l in labels))  # the function has thrown
        b.type("#search", "server1 serves")
        self.assertIn("serves <b>all</b> keys", b.text("#trace"))

    def test_labels_of_messages_cover_no_other_text(self):
        b = self.show(self.lost)
        labels, overlaps = b.script("""
            const texts = [], plain = pen.fillText, sent = [...record.messages.sent];
            pen.fillText = function(text, x, y) {
              if (x > GUTTER) texts.push({text, x, y, end: x + this.measureText(text).width, isLabel: this.font.startsWith('10px')});
              plain.call(this, text, x, y);
            };
            let labels = 0;
            const overlaps = [];
            for (let i = 0; i + 12 < sent.length && i < 120; i += 4) {
              [view.from, view.to, texts.length] = [sent[i], sent[i + 12] + 1e6, 0];
              drawPicture();
              for (const [n, a] of texts.entries()) {
                labels += a.isLabel;
                const other = a.isLabel && texts.slice(0, n).find((t) => a.x < t.end && t.x < a.end && Math.abs(a.y - t.y) < 11);
                if (other) overlaps.push([a.text, other.text]);
              }
            }
            return [labels, overlaps];""")
        self.assertGreater(labels, 20)
        self.assertEqual(overlaps, [])

    def test_counters_of_zero_are_left_out(self):
        b = self.show(self.lost)
        self.assertIn("arrived", b.text("#picture .bar"))
        self.assertNotIn("corrupted", b.text("#picture .bar"))
        self.assertNotRegex(b.text("#figures"), r"(?m)^0 ")

    def test_nothing_speaks_of_a_cluster(self):
        text = self.show(self.lost).script("document.querySelectorAll('script').forEach((s) => s.remove());"
                                           "return document.body.innerHTML.replace(/class=\"[^\"]*\"/g, '')")
        self.assertNotRegex(text, r"(?i)\b(raft|replicas?|terms?|elections?|leaders?|entries|sessions?|committed)\b")

    def test_the_files_have_the_verdict(self):
        for page, history, code, said in ((self.lost, "not linearizable", 1, "was acknowledged before it began"),
                                          (self.claim, "linearizable", 0, "valid")):
            self.assertIn(f'"history" "{history}', (page.parent / "results.edn").read_text())
            checked = subprocess.run([SIM, "check", page.parent / "history.edn"], capture_output=True, text=True, timeout=100)
            self.assertEqual(checked.returncode, code, checked.stdout + checked.stderr)
            self.assertIn(said, checked.stdout)


class AnyHistory(unittest.TestCase):
    """Pages of `atomix check --report`."""

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="atomix-report-")))
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)

    def show(self, model, events, code):
        history = "".join(f"{{:process {process} :type :{kind} :f :{f} :value {value} :time {i * 10**8}}}\n"
                          for i, (process, kind, f, value) in enumerate(events))
        page = self.folder / f"{model}-{code}.html"
        done = subprocess.run([SIM, "check", "-", "--model", model, "--report", page], input=history, capture_output=True, text=True, timeout=100)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        b = self.browser
        b.open(page.as_uri())
        b.frame()
        self.addCleanup(lambda: self.assertEqual(b.complaints(), []))
        if os.environ.get("ATOMIX_SCREENSHOTS"):
            b.screenshot(os.path.join(os.environ["ATOMIX_SCREENSHOTS"], f"{page.stem}.png"))
        return b

    def test_a_cycle_is_marked(self):
        first, second = "[[:r :x []] [:append :y 1]]", "[[:r :y []] [:append :x 2]]"
        b = self.show("list-append", [(0, "invoke", "txn", first), (1, "invoke", "txn", second), (0, "ok", "txn", first), (1, "ok", "txn", second)], 1)
        self.assertIn("G2-item", b.text("#findings"))
        self.assertEqual(b.script("return record.calls.map((c) => c.proof.label + c.edge + c.label).sort()"), ["T1rwT2", "T2rwT1"])

    def test_a_failing_call_is_marked_and_text_stays_text(self):
        markup = '"</script><img src=x>"'
        b = self.show("register", [(0, "invoke", "write", 1), (0, "ok", "write", 1), (1, "invoke", "read", "nil"), (1, "ok", "read", markup)], 1)
        self.assertIn(markup, b.text("#selection"))
        self.assertEqual(b.script("return [record.impossible.length, document.images.length]"), [1, 0])

    def test_latency_and_rate_are_plotted_with_the_faults(self):
        write = [(0, "invoke", "write", 1), (0, "ok", "write", 1)]
        read = [(0, "invoke", "read", "nil"), (0, "ok", "read", 1)]
        b = self.show("register", write * 5 + [(":nemesis", "info", "start-partition", "nil")] * 2 + write * 5
                      + [(":nemesis", "info", "stop-partition", "nil")] + write * 4 + read, 0)
        self.assertEqual(b.script("return record.faults.map((f) => [f.kind, f.from / 1e8, f.to / 1e8])"), [["partition", 10, 22]])
        self.assertEqual(b.script("return record.load.reduce((sum, slice) => sum + slice.ended[0], 0)"), 15)
        b.click("#tab-load")
        pictures = "return [$('latency').toDataURL(), $('rate').toDataURL()]"
        drawn = b.script(pictures)
        for part in ("faults", "load"):
            b.script(f"record.{part}.length = 0; drawLatency(); drawRate()")
            before, drawn = drawn, b.script(pictures)
            self.assertTrue(all(one != other for one, other in zip(before, drawn)), part)


if __name__ == "__main__":
    unittest.main()
