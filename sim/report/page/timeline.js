// SPDX-License-Identifier: Apache-2.0
// Fills the page once, connects buttons and keys, and starts.

function fillSummary() {
  const isUnknown = record.findings.length > 0 && record.findings.every((f) => f.check === 'doubt');
  document.title = (record.valid ? 'Valid' : isUnknown ? 'Unknown' : 'Violation') + ' – ' + (record.title || 'seed ' + record.seed);
  $('verdict').textContent = record.valid ? '✓ Valid' : isUnknown ? '? Unknown' : '× Violation';
  $('verdict').className = record.valid ? 'valid' : 'invalid';
  $('title').textContent = record.title || 'Simulated run';
  if (!record.isOfHistory) $('title').append(element('small', {}, ' seed ' + record.seed));
  const lines = [element('p', {class: 'sentence'}, headline())];
  if (!record.valid) lines.push(...clues(), ...record.causes.slice(0, 2).map(findingLine));
  if (record.causes.length > 2) {
    const rest = record.causes.slice(2);
    lines.push(element('details', {}, element('summary', {}, plural(rest.length, 'more finding', 'more findings')), ...rest.map(findingLine)));
  }
  $('findings').replaceChildren(...lines);
  $('command').value = record.command;
  $('command').size = clamp(record.command.length + 1, 20, 90);
  $('state-columns').replaceChildren(element('col', {class: 'entry'}), element('col', {}), ...record.lanesReplica.map(() => element('col', {class: 'node'})));
  $('figures').replaceChildren(...figures().map(([name, value]) => element('li', {}, element('b', {}, value), ' ' + name)));
  fillAbout();
}

// What the run is about, for somebody who reads nothing else.
function headline() {
  const f = record.findings[0];
  if (record.valid && record.isOfHistory) return 'The checker found nothing wrong.';
  if (record.valid && !record.hasCluster) return 'Every check passed.';
  if (record.valid) return 'Every check passed: what clients saw can be explained, and no property of Raft was broken.';
  if (!f) return 'Something is wrong.';
  if (f.check === 'linearizability' && record.impossible.length > 0 && record.impossible[0].proof) return OUT_OF_DATE;
  const [broken] = checkWords(f.check);
  return broken || 'A claim of the program under test is violated: “' + f.check + '”.';
}

function findingLine([f, ...others]) {
  const [, promise] = checkWords(f.check);
  return element('p', {class: 'finding'}, element('b', {}, f.check), ' broken' + (f.where ? ' at ' + f.where : '') + ', ', jump(f.at), ': ',
    isInSummary(record, f) ? 'see above.' : f.sentence, others.length > 0 ? element('b', {}, ' (and ' + alsoAt(others) + ')') : null, promise ? element('em', {}, ' The rule: ' + promise) : null);
}

// The same of other calls: their resources, if these are told.
function alsoAt(others) {
  const names = others.map((f) => OF_CALL.exec(f.sentence)).filter((m) => m !== null).map((m) => m[1]);
  return names.length === others.length ? 'likewise: ' + [...new Set(names)].join(', ') : plural(others.length, 'more like it', 'more like it');
}

function jump(at, words) {
  return element('button', {type: 'button', 'data-at': at, class: 'jump', title: showTime(at)}, words || showTime(at, 3));
}

// Where to look: the call, the last faults before it, and the small run that shows the same.
function clues() {
  const list = [];
  const row = (id, title, ...what) => list.push(element('p', {class: 'clue', id}, element('b', {}, title), ...what));
  if (record.planted) row('planted', 'Planted on purpose', record.planted);
  const cause = likelyCause();
  if (cause) row('likely-cause', 'Likely cause', jump(cause.at, cause.words));
  const c = record.blamed[0];
  const jumpToCall = (o) => jump(o.ret < Infinity ? o.ret : o.call, laneName(record, o.lane) + ' ' + o.resource + ' ' + callText(o));
  if (c && !isInCycle(c)) row('what-client-saw', 'What a client saw', jumpToCall(c), (plainSentence(record, c) + ' ' + c.why).trim());
  // Who waits for a lock or an office knows its place in the order long before it has it.
  if (c && c.proof && !isInCycle(c)) row('seen-before', 'What came before it', jumpToCall(c.proof), c.proof.ret <= c.call
    ? 'answered ' + showDuration(c.call - c.proof.ret) + ' before that call began'
    : 'its client knew that it had taken effect, and was still waiting');
  const at = c && c.ret < Infinity ? c.ret : violationTime();
  const before = faultsBefore(at);
  if (!record.isOfHistory || before.length > 0) row('faults-before', before.length === 0 ? 'No fault came before it' : 'Last faults before it',
    ...before.map((f) => jump(f.from, faultText(record, f) + ', ' + showDuration(at - f.from) + ' before' +
      (f.to < at ? '' : ', still active'))));
  const losses = record.losses.filter((l) => l.at <= at && l.at > at - LOSSES_MATTER).slice(-2);
  if (losses.length > 0)
    row('lost-before', 'Did not arrive', ...losses.map((l) => jump(l.at, clipped(l.text, 90) + ', ' + showDuration(at - l.at) + ' before')));
  const leaders = record.lanesReplica.map((l) => roleAt(record, l.i, Math.min(at, record.ended))).filter((r) => r && r.role === 'leader');
  if (leaders.length > 0)
    row('leaders-then', leaders.length === 1 ? 'Leader at that moment' : 'Leaders at that moment',
      ...leaders.map((r) => jump(r.from, laneName(record, r.lane) + ', term ' + r.term + ', since ' + showTime(r.from, 3))));
  const tagged = record.lanesNode.map((l) => roleAt(record, l.i, Math.min(at, record.ended))).filter((s) => s && s.tags !== '');
  if (tagged.length > 0)
    row('tags-then', 'Tags at that moment', ...tagged.slice(0, 8).map((s) => jump(s.from, laneName(record, s.lane) + ': ' + clipped(nodeText(s), 40))));
  if (record.reproReport)
    row('small', 'Shrunk', 'The same violation with ' + record.reproSize + ': ', element('a', {href: record.reproReport}, 'open the small run'), '.');
  else if (record.repro) row('small', 'This is the shrunk run', (record.reproSize && record.reproSize + '; ') + 'repro.json beside this file replays it.');
  return list;
}

const LOSSES_MATTER = 5 * SECOND;  // by then somebody has asked again

// The last ones, and rather those that still go on.
function faultsBefore(at) {
  const goesOn = (f) => (f.to >= at ? 1 : 0);
  return record.faults.filter((f) => f.from <= at).sort((a, b) => goesOn(a) - goesOn(b) || a.from - b.from).slice(-4)
    .sort((a, b) => a.from - b.from);
}

// A run without calls has no verdict on them.
const statistics = () => record.statistics.filter(([key]) => key !== 'history' || record.calls.length > 0).map(([key, value]) =>
  [key === 'history' && !record.hasCluster ? 'each object by itself' : STATISTIC_WORDS[key] || key, value]);

function figures() {
  const isNotZero = ([, value]) => value !== '0';
  if (record.isOfHistory) return [...statistics(), ['faults', showCount(record.faults.length)]].filter(isNotZero);
  const counted = (name, all) => [all.length === 1 ? name : name + 's', showCount(all.length)];
  return [['virtual time', showDuration(record.duration)], counted('message', record.messages),
    counted('call', record.calls), counted('fault', record.faults),
    ...statistics().filter(([name]) => record.hasCluster || name !== 'events')].filter(isNotZero).slice(0, 9);
}

function fillAbout() {
  const rows = record.isOfHistory ? figures() : [['build', record.build], ['trace hash', record.hash], ['seed', record.seed], ['messages', showCount(record.messages.length)],
    ['calls', showCount(record.calls.length)], ['trace lines', showCount(record.log.length)],
    ...(record.hasCluster ? [['log entries', showCount(record.entries.length)]] : []), ...statistics()];
  $('statistics').replaceChildren(element('tbody', {}, ...rows.map(([name, value]) =>
    element('tr', {}, element('th', {scope: 'row'}, name), element('td', {}, value)))));
  $('left-out').textContent = record.leftOut.length === 0 ? '' : 'Left out, to keep this page small: ' + record.leftOut.join('; ') + '.';
  $('plan').textContent = record.plan || 'No faults were planned.';
  $('repro').textContent = record.repro;
  $('repro-box').hidden = record.repro === '';
}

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
  $('layers').replaceChildren(...layers.filter(([name]) => record[name].length > 0).map(([name, title]) => button(name, swatch(name), title, null)));
}

function fillLegends() {
  const item = (kind, words) => element('li', {}, element('span', {class: 'swatch ' + kind, 'aria-hidden': 'true'}), words);
  $('legend-roles').replaceChildren(item('role leader', 'leader'), item('role candidate', 'candidate: asks for votes'),
    item('role pre-candidate', 'pre-candidate: asks whether an election could be won'), item('role follower', 'follower'),
    item('role down', 'down'), item('role paused', 'paused'));
  $('legend-nodes').replaceChildren(item('role leader', 'has tags'), item('role follower', 'up'), item('role down', 'down'), item('role paused', 'paused'));
  $('legend-calls').replaceChildren(item('call ok', 'ok'), item('call fail', '× failed: had no effect'),
    item('call info', '? no answer: may have had an effect'), item('call open', '… still open when the run ended'), item('call impossible', 'impossible: no order explains it'));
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
  click('tab-story', () => openTab('story'));
  click('tab-order', () => openTab('order'));
  click('theme', () => setTheme(document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark'));
  click('copy', copyCommand);
  for (const id of ['about', 'help']) click(id + '-button', () => toggleSection(id));
  $('resource').addEventListener('change', changed);
  $('slider').addEventListener('input', () => moveCursor(Number($('slider').value) / 1000 * record.duration));
  $('search').addEventListener('input', () => search($('search').value));
  $('overview').addEventListener('click', (event) => moveCursor(event.offsetX / $('overview').clientWidth * record.duration, true));
  document.addEventListener('click', (event) => {
    const place = event.target.closest('[data-at]');
    if (place) moveCursor(Number(place.dataset.at), true);
    if (place && place.dataset.line) view.line = Number(place.dataset.line);
    const row = event.target.closest('tr[data-call]');
    if (row) selectCall(record.calls[Number(row.dataset.call)]);
  });
}

function selectCall(c) {
  view.selected = c;
  moveCursor(c.call, true);
}

function toggleSection(id) {
  const other = id === 'about' ? 'help' : 'about';
  $(other).hidden = true;
  $(other + '-button').setAttribute('aria-expanded', 'false');
  $(id).hidden = !$(id).hidden;
  $(id + '-button').setAttribute('aria-expanded', String(!$(id).hidden));
  changed();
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
      $('search').value = '';
      search('');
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
  const absent = [record.hasCluster ? null : '.of-cluster', record.lanesNode.length > 0 ? null : '.of-nodes', record.isOfHistory ? '.of-run' : null,
    record.messages.length > 0 ? null : '.toggles'];
  const longest = Math.max(0, ...record.lanesNode.map((l) => l.name.length));
  $('trace').style.setProperty('--name', clamp(7 * longest, 34, 110) + 'px');
  for (const kind of absent.filter((k) => k !== null)) document.querySelectorAll(kind).forEach((part) => part.remove());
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
  removeAbsentParts();
  search('');
  startLoad();
  watchers.push(drawPicture, drawOverview, drawPanel, () => { document.body.dataset.ready = '1'; });
  setTheme(window.matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  new ResizeObserver(changed).observe($('stage'));
  if (record.valid) moveCursor(0);
  else showViolation();
}

start();
