// SPDX-License-Identifier: Apache-2.0
// Fills the toolbar and the legends, connects buttons and keys, and starts.

// The buttons that hide arrows are their legend as well.
function fillToggles() {
  const button = (name, sample, title, count) => {
    const made = element('button', {type: 'button', id: 'show-' + name, 'aria-pressed': 'true', title}, sample, name,
      count === null ? null : element('b', {}, showCount(count)));
    made.addEventListener('click', () => {
      view.show[name] = !view.show[name];
      made.setAttribute('aria-pressed', String(view.show[name]));
      changed();
    });
    return made;
  };
  const swatch = (kind) => element('span', {class: 'swatch ' + kind, 'aria-hidden': 'true'});
  const fates = FATES.map((f, i) => [f, record.messages.counts[i]]).filter(([, count]) => count > 0);
  $('toggles').replaceChildren(...fates.map(([f, count]) => button(f, swatch('fate ' + f), 'Messages: ' + FATE_WORDS[f], count)));
  const layers = [['disk', 'What disks do'], ['faults', 'Faults as bands'], ['clocks', 'How far clocks are from virtual time']];
  $('layers').replaceChildren(...layers.filter(([name]) => record[name].length > 0).map(([name, title]) =>
    button(name, swatch(name), title, null)));
}

function fillLegends() {
  const item = (kind, words) => element('li', {}, element('span', {class: 'swatch ' + kind, 'aria-hidden': 'true'}), words);
  $('legend-roles').replaceChildren(item('role leader', 'leader'), item('role candidate', 'candidate: asks for votes'),
    item('role pre-candidate', 'pre-candidate: asks whether an election could be won'), item('role follower', 'follower'),
    item('role down', 'down'), item('role paused', 'paused'));
  $('legend-nodes').replaceChildren(item('role leader', 'has tags'), item('role follower', 'up'), item('role down', 'down'),
    item('role paused', 'paused'));
  $('legend-calls').replaceChildren(item('call ok', 'ok'), item('call fail', '× failed: had no effect'),
    item('call info', '? no answer: may have had an effect'), item('call open', '… still open when the run ended'),
    item('call impossible', 'impossible: no order explains it'));
  $('legend-entries').replaceChildren('term/index', ...Object.entries(HOLDING).map(([name, [mark, words]]) =>
    element('span', {}, element('b', {class: name}, mark), ' ' + words)));
  $('legend-disk').replaceChildren(item('disk-write', 'write'), item('disk-sync', 'sync'), item('disk-bad', 'failed, lost, torn'));
}

function setTheme(name) {
  document.documentElement.dataset.theme = name;
  $('theme').textContent = name === 'dark' ? 'Light' : 'Dark';
  readColours();
  patterns.clear();
  changed();
}

function bindButtons() {
  const click = (id, act) => $(id).addEventListener('click', act);
  click('zoom-in', () => zoom(0.5));
  click('zoom-out', () => zoom(2));
  click('whole', () => showWindow(0, record.duration));
  click('violation', showViolation);
  $('violation').hidden = record.valid;
  click('event-back', () => stepEvent(-1));
  click('event-next', () => stepEvent(1));
  click('hit-back', () => jumpToHit(-1));
  click('hit-next', () => jumpToHit(1));
  click('entries-up', () => { view.entryShift -= 5; changed(); });
  click('entries-down', () => { view.entryShift += 5; changed(); });
  click('entries-conflict', nextConflict);
  $('entries-conflict').hidden = !record.entries.some((e) => e.rivals.length > 0);
  click('theme', () => setTheme(document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark'));
  click('copy', copyCommand);
  $('resource').addEventListener('change', changed);
  $('slider').addEventListener('input', () => moveCursor(Number($('slider').value) / 1000 * record.duration));
  $('search').addEventListener('input', () => {
    filter({query: $('search').value});
    openTab('trace');
  });
  document.addEventListener('click', (event) => {
    const {at, kind, i} = event.target.closest('[data-at], [data-kind]')?.dataset ?? {};
    if (kind) goTo({kind, i: Number(i)});
    else if (at) moveCursor(Number(at), true);
  });
  window.addEventListener('hashchange', readAddress);
}

function copyCommand() {
  $('command').select();
  const done = () => { $('copy').textContent = 'Copied'; };
  if (navigator.clipboard) navigator.clipboard.writeText(record.command).then(done, () => document.execCommand('copy') && done());
  else if (document.execCommand('copy')) done();
}

const KEYS = {
  '+': () => zoom(0.5), '=': () => zoom(0.5), '-': () => zoom(2),
  '0': () => showWindow(0, record.duration), v: () => record.valid || showViolation(),
  n: () => stepEvent(1), p: () => stepEvent(-1), '/': () => $('search').focus(),
  Home: () => moveCursor(0), End: () => moveCursor(record.duration),
};

function bindKeys() {
  $('search').addEventListener('keydown', (event) => {
    if (event.key === 'Enter') jumpToHit(event.shiftKey ? -1 : 1);
    if (event.key === 'Escape') {
      filter({query: ''});
      canvas.focus();
    }
  });
  document.addEventListener('keydown', (event) => {
    const inText = event.target.matches('input:not([type=range]), select, textarea');
    if (inText || event.ctrlKey || event.metaKey || event.altKey) return;
    const span = view.to - view.from;
    if (event.key === 'ArrowLeft' || event.key === 'ArrowRight') {
      const step = span / (event.shiftKey ? 8 : 100);
      moveCursor(view.cursor + (event.key === 'ArrowLeft' ? -step : step));
    } else if (KEYS[event.key]) {
      KEYS[event.key]();
    } else {
      return;
    }
    event.preventDefault();
  });
}

// Only now, as the other parts of the start fill these elements too.
function removeAbsentParts() {
  const isPresent = {
    '.of-cluster': record.hasCluster,
    '.of-nodes': record.lanesNode.length > 0,
    '.of-run': !record.isOfHistory,
    '.of-messages': record.messages.length > 0,
    '#order': record.calls.some((c) => c.order !== null || c.impossible),
  };
  for (const [parts, stays] of Object.entries(isPresent)) {
    if (!stays) document.querySelectorAll(parts).forEach((part) => part.remove());
  }
}

function start() {
  fillSummary();
  fillToggles();
  fillLegends();
  fillStory();
  fillResources();
  bindButtons();
  bindKeys();
  bindPointer();
  startTrace();
  startLoad();
  removeAbsentParts();
  startPanes();
  filter({});
  watchers.push(drawPicture, drawOverview, drawSelection, drawPanel, drawTabs, writeAddress, () => { document.body.dataset.ready = '1'; });
  setTheme(window.matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  new ResizeObserver(changed).observe($('stage'));
  if (record.valid) moveCursor(0);
  else showViolation();
  readAddress();
}

start();
