// SPDX-License-Identifier: Apache-2.0
// What is shown of the record right now. `changed()` draws everything once, at the next frame.

const AXIS = 24;
const REPLICA = {height: 29, stretch: 49, bar: 3, barHeight: 15, disk: 19, diskHeight: 5, calls: 26};
const CALL = {height: 15, gap: 2, top: 9, bottom: 6, rows: 6};
const CLOCKS = 48;
const FAULT_ROW = 17;

const record = readRecord($('record').textContent);
// Names of lanes, in pixels.
const GUTTER = clamp(Math.floor(18 + 8.5 * Math.max(0, ...record.lanes.map((l) => l.name.length))), 64, 180);
const view = {
  from: 0, to: record.duration, cursor: 0, width: 800, height: 400,
  show: Object.fromEntries([...FATES, 'disk', 'faults', 'clocks'].map((name) => [name, true])),
  selection: null,  // a thing of the run: {kind, i}, with a kind of THINGS
  query: '', nodes: new Set(), kind: '',  // the filter of the trace
  lines: [], matchingCalls: null, hits: [], hit: -1,  // what it leaves
  tab: 'summary', entryShift: 0, laneToShow: -1,
};
record.story = storyOf(record);
packCalls();
packFaults();

const watchers = [];
let frame = 0;
function changed() {
  if (frame === 0) {
    frame = requestAnimationFrame(() => {
      frame = 0;
      watchers.forEach((draw) => draw());
    });
  }
}

const xOf = (at) => GUTTER + (at - view.from) / (view.to - view.from) * (view.width - GUTTER);
const timeOf = (x) => view.from + (x - GUTTER) / (view.width - GUTTER) * (view.to - view.from);

function showWindow(from, to) {
  const span = clamp(to - from, Math.min(2000, record.duration), record.duration);
  const start = clamp(from, 0, record.duration - span);
  Object.assign(view, {from: start, to: start + span});
  changed();
}

function zoom(factor, around) {
  const at = around === undefined ? (view.cursor >= view.from && view.cursor <= view.to ? view.cursor
    : (view.from + view.to) / 2) : around;
  showWindow(at - (at - view.from) * factor, at + (view.to - at) * factor);
}

function moveCursor(at, center) {
  view.cursor = clamp(at, 0, record.duration);
  view.entryShift = 0;
  const span = view.to - view.from;
  const outside = view.cursor < view.from || view.cursor > view.to;
  if (outside || center && (view.cursor < view.from + span / 8 || view.cursor > view.to - span / 8))
    showWindow(view.cursor - span / 2, view.cursor + span / 2);
  changed();
}

function stepEvent(direction) {
  const m = record.moments;
  const i = lowerBound(m.length, (k) => m[k], view.cursor + (direction > 0 ? 1 : 0)) - (direction > 0 ? 0 : 1);
  if (i >= 0 && i < m.length) moveCursor(m[i], true);
}

// The moment the run is about: what a client saw, else the first thing a check found.
function violationTime() {
  if (record.blamed.length > 0) return record.blamed[0].call;
  return record.findings.length > 0 ? record.findings[0].at : 0;
}

// A check at the end of a run knows no moment. Then the likely cause is a call that hangs or has an
// unknown outcome, or else the last fault.
function likelyCause() {
  const [f] = record.findings;
  if (!f || record.impossible.length > 0 || record.calm === null || f.at < record.calm) return null;
  if (!record.hasCluster || record.lanes[f.lane]?.node) return null;
  const c = record.calls.find((o) => o.outcome === (f.check === 'liveness' ? 'open' : 'info') && o.call < record.calm);
  if (c) {
    const what = c.outcome === 'open' ? ' was never answered' : ' has an unknown outcome';
    return {at: c.call, words: laneName(record, c.lane) + ' ' + c.resource + ' ' + c.f + what};
  }
  const fault = record.faults.findLast((o) => o.from < record.calm);
  return fault ? {at: fault.from, words: faultText(record, fault)} : null;
}

// Shows the evidence: the call that is wrong with those that it contradicts, or else the first finding.
function showViolation() {
  const c = record.blamed[0];
  const cause = likelyCause();
  const at = cause?.at ?? (c ? endOf(c) : violationTime());
  const span = Math.min(record.duration, clamp(record.duration / 20, 0.2 * SECOND, 2 * SECOND));
  const [from, to] = c ? windowAround(c) : [at, at];
  if (c && (record.isOfHistory || c.label !== '' || to - from > span)) showWindow(from, to);
  else showWindow(at - span * 0.72, at + span * 0.28);
  if (c) select({kind: 'call', i: c.i});
  else if (record.findings.length > 0) select({kind: 'finding', i: 0});
  moveCursor(at);
}

// A window with a call and those that its anomaly names.
function windowAround(c) {
  const named = new Set([c, c.after || c]);
  for (const one of named) if (one.proof) named.add(one.proof);
  const from = Math.min(...[...named].map((o) => o.call));
  const to = Math.max(...[...named].map(endOf));
  const margin = (to - from) * 0.15 + 1000;
  return [from - margin, to + margin];
}

// Calls of one client that overlap get rows of their own. One that never returns gives up its row
// once all rows are taken.
function packCalls() {
  const rows = record.lanes.map(() => []);
  for (const c of record.calls) {
    const own = rows[c.lane];
    let row = own.findIndex((last) => last.ret <= c.call);
    if (row < 0 && own.length < CALL.rows) row = own.length;
    if (row < 0) row = own.reduce((best, last, i) => (last.ret === Infinity && (best < 0 || last.call < own[best].call) ? i : best), -1);
    if (row < 0) row = c.i % CALL.rows;
    if (own[row]) own[row].next = c.call;
    own[row] = c;
    c.row = row;
  }
}

// As many rows as the calls in sight need, with a margin so that they do not come and go all the time.
function countRows() {
  const span = view.to - view.from;
  view.rows = record.lanes.map((l) => (!hasBar(l) ? (record.isOfHistory ? 1 : 2) : l.hasCalls ? 1 : 0));
  record.callsIndex.each(view.from - span / 2, view.to + span / 2, (i) => {
    const c = record.calls[i];
    const over = c.ret === Infinity && c.next < view.from;
    if (!over) view.rows[c.lane] = Math.max(view.rows[c.lane], c.row + 1);
  });
}

function packFaults() {
  const ends = [];
  for (const f of record.faults) {
    let row = ends.findIndex((end) => end <= f.from);
    if (row < 0) row = ends.length < 3 ? ends.length : 0;
    ends[row] = f.to;
    f.row = row;
  }
  record.faultRows = ends.length;
}

// Where everything is, from top to bottom.
function layout(room) {
  countRows();
  const least = layoutWith(0);
  const spare = (room - least.height) / Math.max(1, record.lanesWithBar.length);
  return spare > 0 ? layoutWith(Math.min(REPLICA.stretch, Math.floor(spare))) : least;
}

function layoutWith(stretch) {
  let y = AXIS;
  const place = {faults: y, lanes: [], clocks: null};
  if (view.show.faults && record.faultRows > 0) y += record.faultRows * FAULT_ROW + 4;
  place.top = y;
  for (const l of record.lanes) {
    const rows = view.rows[l.i] * (CALL.height + CALL.gap);
    const height = rows + (hasBar(l) ? REPLICA.height + stretch : CALL.top + CALL.bottom);
    place.lanes.push({y, height, calls: y + (hasBar(l) ? REPLICA.calls : CALL.top)});
    y += height;
  }
  place.bottom = y;
  if (view.show.clocks && record.clocks.length > 0) {
    place.clocks = {y, height: CLOCKS};
    y += CLOCKS;
  }
  place.height = y + 4;
  return place;
}
