// SPDX-License-Identifier: Apache-2.0
// The things of a run that can be selected, and the panel that shows the selected one in full.

const CALL_TITLE_MAX = 40;  // characters; a longer call is repeated in full below its title

const spanText = (s) => showTime(s.from) + (s.to > s.from ? ' to ' + showTime(s.to) + ' (' + showDuration(s.to - s.from) + ')' : '');

// For each kind: all of them, and what the page tells of one. `at` and `lane` say where it is.
const THINGS = {
  call: {list: record.calls, describe: (i) => describeCall(record.calls[i])},
  role: {list: record.roles, describe: (i) => describeRole(record.roles[i])},
  disk: {list: record.disk, describe: (i) => describeDisk(record.disk[i])},
  fault: {list: record.faults, describe: (i) => describeFault(record.faults[i])},
  finding: {list: record.findings, describe: (i) => describeFinding(record.findings[i])},
  line: {list: record.log, describe: (i) => describeLine(record.log[i])},
  message: {list: record.messages, describe: describeMessage},
};

function describe(thing) {
  const told = THINGS[thing.kind].describe(thing.i);
  return {links: [], ...told, lines: told.lines.filter((text) => text !== '')};
}

function describeCall(c) {
  const took = c.ret < Infinity ? ', took ' + showDuration(c.ret - c.call) : '';
  const order = c.order === null ? '' : '; place #' + c.order + ' in the order of ' + c.resource;
  const text = callText(c);
  const later = record.impossible.filter((o) => o.after === c);
  return {
    at: endOf(c), lane: c.lane, isWrong: c.impossible,
    title: (c.impossible ? 'Impossible: ' : '') + laneName(record, c.lane) + ' ' + c.resource + ' ' + clipped(text, CALL_TITLE_MAX),
    lines: [c.impossible ? plainSentence(record, c) : '', capital(c.why), text.length > CALL_TITLE_MAX ? text : '',
      'Process ' + c.process + ', called at ' + showTime(c.call) + took + '; ' + OUTCOME_WORDS[c.outcome] + order + '.'],
    links: [...(c.after ? [['Came first', c.after]] : []), ...later.map((o) => ['Contradicted by', o])],
  };
}

function describeRole(r) {
  const what = record.lanes[r.lane].node ? nodeText(r) : r.role + (r.role === 'down' ? '' : ', term ' + r.term);
  return {at: r.from, lane: r.lane, title: laneName(record, r.lane) + ': ' + what, lines: [spanText(r)]};
}

function describeDisk(d) {
  return {at: d.from, lane: d.lane, title: diskTitle(record, d), lines: [d.label, spanText(d)]};
}

function describeFault(f) {
  return {at: f.from, lane: -1, title: 'Fault ' + faultText(record, f), lines: [capital(faultWords(record, f.kind)), spanText(f)]};
}

function describeFinding(f) {
  return {at: f.at, lane: f.lane, isWrong: true, title: (f.where ? f.where + ': ' : '') + f.check, lines: [f.sentence, showTime(f.at)]};
}

function describeLine(l) {
  const title = laneName(record, l.lane) + ', ' + record.texts[l.kind] + ', ' + showTime(l.at);
  return {at: l.at, lane: l.lane, title, lines: [record.texts[l.words]]};
}

function describeMessage(i) {
  const m = record.messages;
  const took = isDropped(m.fate[i]) ? '' : ' after ' + showDuration(m.arrived[i] - m.sent[i]);
  return {
    at: m.sent[i], lane: m.from[i],
    title: laneName(record, m.from[i]) + ' → ' + laneName(record, m.to[i]) + ': ' + record.texts[m.label[i]],
    lines: ['Sent at ' + showTime(m.sent[i]) + ', ' + FATE_WORDS[FATES[m.fate[i]]] + took + '.'],
  };
}

const isSelected = (kind, i) => view.selection?.kind === kind && view.selection.i === i;

function select(thing) {
  view.selection = thing;
  if (thing) view.laneToShow = describe(thing).lane;
  changed();
}

function goTo(thing) {
  select(thing);
  moveCursor(describe(thing).at, true);
}

// A button that leads to a thing.
function linkTo(kind, i, words) {
  return element('button', {type: 'button', class: 'jump', 'data-kind': kind, 'data-i': i}, words);
}

const linkToCall = (c) => linkTo('call', c.i, laneName(record, c.lane) + ' ' + c.resource + ' ' + clipped(callText(c), 100));

let drawnSelection;
function drawSelection() {
  if (drawnSelection === view.selection) return;
  drawnSelection = view.selection;
  const told = view.selection && describe(view.selection);
  $('selection').classList.toggle('wrong', told?.isWrong === true);
  $('side').scrollTop = 0;
  if (!told) return $('selection').replaceChildren(element('small', {}, 'Click a call, a message, a fault or a line to see all of it.'));
  $('selection').replaceChildren(element('strong', {}, told.title), ...told.lines.map((text) => element('p', {}, text)),
    ...told.links.map(([words, c]) => element('p', {}, words + ': ', linkToCall(c))));
}
