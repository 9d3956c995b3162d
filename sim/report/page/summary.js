// SPDX-License-Identifier: Apache-2.0
// What the run is about: the header, the summary with its clues, and all figures.

function fillSummary() {
  const isUnknown = record.findings.length > 0 && record.findings.every((f) => f.check === 'doubt');
  document.title = (record.valid ? 'Valid' : isUnknown ? 'Unknown' : 'Violation') + ' – ' + (record.title || 'seed ' + record.seed);
  $('verdict').textContent = record.valid ? '✓ Valid' : isUnknown ? '? Unknown' : '× Violation';
  $('verdict').className = record.valid ? 'valid' : 'invalid';
  $('title').textContent = (record.title || 'Simulated run') + (record.isOfHistory ? '' : ', seed ' + record.seed);
  $('headline').textContent = $('headline').title = headline();
  $('evidence').replaceChildren(...evidence());
  const lines = record.valid ? [] : [...clues(), ...record.causes.slice(0, 2).map(findingLine)];
  if (record.causes.length > 2) {
    const rest = record.causes.slice(2);
    lines.push(element('details', {}, element('summary', {}, plural(rest.length, 'more finding', 'more findings')),
      ...rest.map(findingLine)));
  }
  $('findings').replaceChildren(...lines);
  $('command').value = record.command;
  $('command-note').hidden = !record.command.endsWith(' repro.json');
  $('state-columns').replaceChildren(element('col', {class: 'entry'}), element('col', {}),
    ...record.lanesReplica.map(() => element('col', {class: 'node'})));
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

// The second line of the header: what was seen, and links to it.
function evidence() {
  const [f] = record.findings;
  const [c] = record.blamed;
  if (!f) return [element('span', {}, $('title').textContent)];
  const text = (f.where ? f.where + ': ' : '') + firstLine(f.sentence);
  const link = (words, call) => linkTo('call', call.i, words + ' at ' + showTime(endOf(call), 3));
  const links = c ? [...(c.after ? [link('The earlier call', c.after)] : []), link('The impossible call', c)]
    : [linkTo('finding', f.i, showTime(f.at, 3))];
  return [element('span', {title: text}, text), ...links];
}

function findingLine([f, ...others]) {
  const [, promise] = checkWords(f.check);
  return element('p', {class: 'finding'}, element('b', {}, f.check), ' broken' + (f.where ? ' at ' + f.where : '') + ', ', jump(f.at), ': ',
    isInSummary(record, f) ? 'see above.' : f.sentence, others.length > 0 ? element('b', {}, ' (and ' + alsoAt(others) + ')') : null,
    promise ? element('em', {}, ' The rule: ' + promise) : null);
}

// The same of other calls: their resources, if these are told.
function alsoAt(others) {
  const names = others.map((f) => OF_CALL.exec(f.sentence)).filter((m) => m !== null).map((m) => m[1]);
  return names.length === others.length ? 'likewise: ' + [...new Set(names)].join(', ')
    : plural(others.length, 'more like it', 'more like it');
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
  if (c && !isInCycle(c)) row('what-client-saw', 'What a client saw', linkToCall(c), (plainSentence(record, c) + ' ' + c.why).trim());
  // Who waits for a lock or an office knows its place in the order long before it has it.
  if (c && c.proof && !isInCycle(c)) row('seen-before', 'What came before it', linkToCall(c.proof), c.proof.ret <= c.call
    ? 'answered ' + showDuration(c.call - c.proof.ret) + ' before that call began'
    : 'its client knew that it had taken effect, and was still waiting');
  const at = c ? endOf(c) : violationTime();
  const before = faultsBefore(at);
  const linkToFault = (f) =>
    linkTo('fault', f.i, faultText(record, f) + ', ' + showDuration(at - f.from) + ' before' + (f.to < at ? '' : ', still active'));
  if (before.length > 0) row('faults-before', 'Last faults before it', ...before.map(linkToFault));
  else if (!record.isOfHistory) row('faults-before', 'No fault came before it');
  const losses = record.losses.filter((l) => l.at <= at && l.at > at - LOSSES_MATTER).slice(-2);
  if (losses.length > 0)
    row('lost-before', 'Did not arrive', ...losses.map((l) =>
      jump(l.at, clipped(l.text, 90) + ', ' + showDuration(at - l.at) + ' before')));
  const leaders = record.lanesReplica.map((l) => roleAt(record, l.i, Math.min(at, record.ended))).filter((r) => r && r.role === 'leader');
  if (leaders.length > 0)
    row('leaders-then', leaders.length === 1 ? 'Leader at that moment' : 'Leaders at that moment',
      ...leaders.map((r) => jump(r.from, laneName(record, r.lane) + ', term ' + r.term + ', since ' + showTime(r.from, 3))));
  const tagged = record.lanesNode.map((l) => roleAt(record, l.i, Math.min(at, record.ended))).filter((s) => s && s.tags !== '');
  if (tagged.length > 0)
    row('tags-then', 'Tags at that moment',
      ...tagged.slice(0, 8).map((s) => jump(s.from, laneName(record, s.lane) + ': ' + clipped(nodeText(s), 40))));
  if (record.reproReport)
    row('small', 'Shrunk', 'The same violation with ' + record.reproSize + ': ',
      element('a', {href: record.reproReport}, 'open the small run'), '.');
  else if (record.repro)
    row('small', 'This is the shrunk run', (record.reproSize && record.reproSize + '; ') + 'repro.json beside this file replays it.');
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
    counted('call', record.calls), [record.faults.length === 1 ? 'fault injected' : 'faults injected', showCount(record.faults.length)],
    ...statistics().filter(([name]) => record.hasCluster || name !== 'events')].filter(isNotZero).slice(0, 9);
}

function fillAbout() {
  const rows = record.isOfHistory ? figures()
    : [['build', record.build], ['trace hash', record.hash], ['seed', record.seed], ['messages', showCount(record.messages.length)],
    ['calls', showCount(record.calls.length)], ['trace lines', showCount(record.log.length)],
    ...(record.hasCluster ? [['log entries', showCount(record.entries.length)]] : []), ...statistics()];
  $('statistics').replaceChildren(element('tbody', {}, ...rows.map(([name, value]) =>
    element('tr', {}, element('th', {scope: 'row'}, name), element('td', {}, value)))));
  $('left-out').textContent = record.leftOut.length === 0 ? '' : 'Left out, to keep this page small: ' + record.leftOut.join('; ') + '.';
  $('plan').textContent = record.plan || 'No faults were planned.';
  $('repro').textContent = record.repro;
  $('repro-box').hidden = record.repro === '';
}
