// SPDX-License-Identifier: Apache-2.0
// The record of the run as the page uses it. Rows are written by record_json.cpp.
/* global FAULT_WORDS */

function readRecord(text) {
  const raw = JSON.parse(text);
  const t = raw.texts;
  const record = {
    seed: raw.seed, hash: raw.hash, title: raw.title, command: raw.command, build: raw.build,
    plan: raw.plan, repro: raw.repro, valid: raw.valid, statistics: raw.statistics, texts: t,
    planted: raw.planted, reproSize: raw.reproSize, reproReport: raw.reproReport, leftOut: raw.leftOut.map(([what]) => what),
    duration: Math.max(raw.duration, 1), calm: raw.calm, isOfHistory: raw.isOfHistory === true,
    load: raw.load.map((row) => ({ended: row.slice(0, 3), latencies: row.slice(3)})),
    // The picture takes the place of the checker's drawing in text.
    findings: raw.findings.map(([check, sentence, where, at]) =>
      ({check, sentence: check.startsWith('linearizability of ') ? firstLine(sentence) : sentence, where, at})),
    lanes: raw.lanes.map(([name, replica, node], i) => ({name, replica: replica === 1, node: node === 1, i})),
    roles: raw.roles.map(([lane, from, to, role, term, tags]) => ({lane, from, to, role: t[role], term, tags: t[tags]})),
    disk: raw.disk.map(([lane, from, to, what, label]) => ({lane, from, to, what: t[what], label: t[label]})),
    faults: joinFaults(raw.faults.map(([kind, from, to, lanes, label]) =>
      ({kind: t[kind], from, to, lanes: new Set(lanes), label: t[label]}))),
    clocks: raw.clocks.map(([lane, at, offset]) => ({lane, at, offset})),
    log: raw.log.map(([lane, at, kind, words]) => ({lane, at, kind, words})),
    entries: raw.entries.map(([index, term, words, saved, replaced, committed]) =>
      ({index, term, text: t[words], saved, replaced, committed, rivals: []})),
    calls: raw.calls.map(([lane, process, resource, f, args, result, call, ret, outcome, order, impossible, why, error, proof,
      label = '', edge = '']) => ({
      lane, process, resource: t[resource], f: t[f], args: t[args], result: t[result], call,
      ret: outcome === 3 ? Infinity : Math.max(call, ret), outcome: OUTCOMES[outcome], order,
      impossible: impossible === 1, why: t[why], error: t[error], proof, label, edge, row: 0, next: Infinity,
    })),
  };
  for (const c of record.calls) c.proof = c.proof === null ? null : record.calls[c.proof];
  if (record.clocks.every((c) => c.offset === 0)) record.clocks = [];
  record.ended = record.duration;
  // A run ends at what was found: some room behind it, so that it is in sight.
  const room = clamp(record.duration / 40, Math.min(record.duration / 5, 0.02 * SECOND), 0.4 * SECOND);
  if (record.findings.some((f) => f.at > record.duration - room)) record.duration += room;
  record.lanesReplica = record.lanes.filter((l) => l.replica);
  record.lanesNode = record.lanes.filter((l) => l.node);
  record.lanesWithBar = record.lanes.filter(hasBar);
  record.hasCluster = record.lanesReplica.length > 0;
  for (const c of record.calls) record.lanes[c.lane].hasCalls = true;
  readMessages(raw.messages, record);
  sortRecord(record);
  return record;
}

// Replicas and users' nodes have a bar that says what they were.
const hasBar = (lane) => lane.replica || lane.node;

// The entry of CHECK_WORDS; none for a claim of the user's.
function checkWords(check) {
  const name = /^(linearizability|consistency) of /.exec(check)?.[1] ?? check;
  return Object.hasOwn(CHECK_WORDS, name) ? CHECK_WORDS[name] : [];
}

// Without a cluster, faults aim at the user's nodes, and at their tags in place of leaders.
function faultWords(record, kind) {
  const words = Object.hasOwn(FAULT_WORDS, kind) && !record.isOfHistory ? FAULT_WORDS[kind] : '';
  return record.hasCluster ? words : words.replace(/\b(replica|member)/g, 'node').replace(/\b(leader|candidate)\b/g, 'tagged node')
    .replace('in the log', 'in a file').replace('of the log', 'of a file').replace('about an election timeout', 'long');
}

function diskTitle(record, d) {
  const name = laneName(record, d.lane);
  return d.what === 'lost' ? 'The power cut of ' + name + ' loses changes' : 'Disk of ' + name + ', ' + d.what;
}

// What hits several at one moment is one fault.
function joinFaults(faults) {
  const joined = new Map();
  for (const f of faults) {
    const key = [f.kind, f.from, f.to, f.label, f.lanes.size > 0].join('|');
    const known = joined.get(key);
    if (known) f.lanes.forEach((l) => known.lanes.add(l));
    else joined.set(key, f);
  }
  return [...joined.values()];
}

// 50,000 messages: columns of numbers instead of objects.
function readMessages(rows, record) {
  rows.sort((a, b) => a[2] - b[2]);
  const n = rows.length;
  const m = {
    length: n, from: new Uint16Array(n), to: new Uint16Array(n), sent: new Float64Array(n),
    arrived: new Float64Array(n), fate: new Uint8Array(n), label: new Uint32Array(n), counts: FATES.map(() => 0),
  };
  const latencies = rows.filter((r) => r[3] > r[2]).map((r) => r[3] - r[2]).sort((a, b) => a - b);
  const usual = latencies.length > 0 ? latencies[latencies.length >> 1] : 1e6;
  rows.forEach(([from, to, sent, arrived, fate, label], i) => {
    m.from[i] = from;
    m.to[i] = to;
    m.sent[i] = sent;
    m.arrived[i] = arrived > sent ? arrived : sent + usual;
    m.fate[i] = fate;
    m.label[i] = label;
    ++m.counts[fate];
  });
  m.index = new SpanIndex(n, (i) => m.sent[i], (i) => m.arrived[i]);
  record.messages = m;
}

// Of what clients send and are sent: that decides whether they ask again.
const SAYS_SOMETHING = /#\d|reply|event|query/;

// What never reached a client, or never left it: of those whom the violation concerns.
function clientLosses(record) {
  const m = record.messages;
  const first = record.blamed[0] || record.findings[0];
  if (!first) return [];
  const concerns = (lane) => lane < record.lanes.length && !record.lanes[lane].replica &&
    (first.lane === lane || first.where === 'clients');
  const saysSomething = (i) => record.lanes[m.from[i]]?.node || record.lanes[m.to[i]]?.node ||
    SAYS_SOMETHING.test(record.texts[m.label[i]]);
  const lost = [];
  for (let i = 0; i < m.length; ++i) {
    if (!isDropped(m.fate[i]) || !(concerns(m.from[i]) || concerns(m.to[i])) || !saysSomething(i)) continue;
    const text = laneName(record, m.from[i]) + ' to ' + laneName(record, m.to[i]) + ': ' + record.texts[m.label[i]];
    lost.push({at: m.sent[i], fate: FATES[m.fate[i]], text});
  }
  return lost;
}

// "a query of lock, called at 1 s, told index 7 at 2 s: goes back": the call, and what is wrong with it.
const OF_CALL = /^a (?:query of|command to) (.+?), called at [^:]*: /;

// One cause often shows in many calls at once: the first one of a kind stands for the others.
function alike(items, kindOf) {
  const groups = new Map();
  for (const item of items) groups.set(kindOf(item), [...(groups.get(kindOf(item)) || []), item]);
  return [...groups.values()];
}

function sortRecord(record) {
  const spans = (items, start, end) => {
    items.sort((a, b) => a[start] - b[start]);
    return new SpanIndex(items.length, (i) => items[i][start], (i) => items[i][end]);
  };
  for (const span of record.roles) span.to = Math.max(span.to, span.from);
  record.rolesOf = record.lanes.map((l) => record.roles.filter((r) => r.lane === l.i).sort((a, b) => a.from - b.from));
  record.rolesIndex = record.rolesOf.map((spansOf) => spans(spansOf, 'from', 'to'));
  record.diskIndex = spans(record.disk, 'from', 'to');
  record.faults.sort((a, b) => a.from - b.from);
  record.clocks.sort((a, b) => a.at - b.at);
  record.callsIndex = spans(record.calls, 'call', 'ret');
  record.log.sort((a, b) => a.at - b.at);
  record.entries.sort((a, b) => a.index - b.index || a.term - b.term);
  findRivals(record.entries);
  record.findings.sort((a, b) => a.at - b.at);
  for (const list of [record.calls, record.roles, record.disk, record.faults, record.findings]) list.forEach((item, i) => { item.i = i; });
  // What the first finding names comes first.
  const named = (c) => record.findings.length > 0 && record.findings[0].sentence.includes(c.resource) ? 0 : 1;
  record.impossible = record.calls.filter((c) => c.impossible).sort((a, b) => named(a) - named(b) || a.ret - b.ret);
  // The page opens at this call. A claim of the user's that has ended the run comes before it.
  const isClaim = record.findings.length > 0 && checkWords(record.findings[0].check).length === 0;
  record.blamed = isClaim ? [] : record.impossible;
  for (const c of record.impossible) c.after = c.proof || (c.label === '' ? lastBefore(record, c) : null);
  record.commits = record.lanes.map((l) => commitsOf(record, l.i));
  for (const f of record.findings) f.lane = record.lanes.findIndex((l) => l.name === f.where);
  record.causes = alike(record.findings, (f) => f.check + '|' + f.where + '|' + f.sentence.replace(OF_CALL, ''));
  record.impossibleKinds = alike(record.impossible.filter((c) => !isInCycle(c)), (c) => c.lane + '|' + c.why.replace(OF_CALL, ''));
  record.losses = clientLosses(record);
  record.moments = momentsOf(record);
}

// The first call of a cycle that is too long to show has no edge, and no sentence.
const isInCycle = (c) => c.edge !== '' || c.impossible && c.label !== '' && c.why === '';

// A client may begin a call in the moment when its last one returns.
const precedes = (a, b) => a.ret < b.call || a.ret === b.call && a.lane === b.lane && a !== b;

// The last call in the order found that was complete before `c` was called: `c` must come after it.
function lastBefore(record, c) {
  return record.calls.reduce((best, o) => (o.resource === c.resource && o.order !== null && precedes(o, c) &&
    (best === null || o.order > best.order) ? o : best), null);
}

// Entries that some replicas had where others had something else.
function findRivals(entries) {
  const rows = new Map();
  for (const e of entries) rows.set(e.index, [...(rows.get(e.index) || []), e]);
  for (const own of rows.values())
    if (own.length > 1) own.forEach((e) => { e.rivals = own.filter((o) => o !== e); });
}

const since = (times, lane, at) => typeof times[lane] === 'number' && times[lane] <= at;

// What a lane has of an entry at some moment: committed, held, other (something else there) or absent.
function holding(e, lane, at) {
  if (since(e.committed, lane, at)) return 'committed';
  const has = (one) => since(one.saved, lane, at) && !since(one.replaced, lane, at);
  return has(e) ? 'held' : e.rivals.some(has) ? 'other' : 'absent';
}

// What a lane had committed, over time: ascending times with the highest index so far.
function commitsOf(record, lane) {
  const points = record.entries.filter((e) => typeof e.committed[lane] === 'number')
    .map((e) => ({at: e.committed[lane], index: e.index})).sort((a, b) => a.at - b.at || a.index - b.index);
  let highest = 0;
  for (const p of points) p.index = highest = Math.max(highest, p.index);
  return points;
}

// Moments worth a stop when one steps from event to event.
function momentsOf(record) {
  const all = [];
  for (const c of record.calls) all.push(c.call, c.ret);
  for (const r of record.roles) all.push(r.from);
  for (const f of record.faults) all.push(f.from, f.to);
  for (const l of record.log) all.push(l.at);
  const inside = all.filter((at) => at <= record.duration).sort((a, b) => a - b);
  return Float64Array.from(inside.filter((at, i) => i === 0 || at !== inside[i - 1]));
}

function roleAt(record, lane, at) {
  const spans = record.rolesOf[lane];
  const i = lowerBound(spans.length, (k) => spans[k].from, at + 1) - 1;
  return i >= 0 && spans[i].to >= at ? spans[i] : null;
}

// What a user's node was: "up", its tags, "paused" or "down".
const nodeText = (s) => (s.tags === '' ? s.role : s.role === 'up' ? s.tags : s.role + ' · ' + s.tags);

function commitAt(record, lane, at) {
  const points = record.commits[lane];
  const i = lowerBound(points.length, (k) => points[k].at, at + 1) - 1;
  return i >= 0 ? points[i].index : 0;
}

function callText(c) {
  const more = c.error === '' ? '' : ': ' + c.error;
  const result = c.outcome === 'ok' ? (c.result === '' ? '' : ' → ' + c.result)
    : c.outcome === 'fail' ? ' → failed' + more
      : c.outcome === 'info' ? ' → no answer' + more : ' → still open';
  // The result of a transaction repeats its steps.
  if (c.f === 'txn' && c.outcome === 'ok' && c.result.startsWith('[[')) return c.f + ' ' + c.result;
  return c.f + '(' + c.args + ')' + result;
}

// A fact to begin with, such as "user1 read 134 after the write of 585 was acknowledged."
// Empty if no other kind of call on the same resource had returned before `c` began.
function plainSentence(record, c) {
  const before = record.calls.filter((o) => o.resource === c.resource && o.f !== c.f && o.outcome === 'ok' && precedes(o, c));
  if (before.length === 0 || c.outcome !== 'ok' || c.result === '') return '';
  const last = before.reduce((a, b) => (b.ret > a.ret ? b : a));
  const seen = c.f === 'read' && c.args === '' ? 'read ' + c.result : 'got ' + callText(c);
  const done = last.f === 'write' && last.args !== '' ? 'the write of ' + last.args : callText(last);
  return laneName(record, c.lane) + ' ' + clipped(seen, 60) + ' after ' + clipped(done, 60) + ' was acknowledged.';
}

// Whether the summary at the top already has the sentence of this finding. The sentence about a
// user's object has its name in front.
function isInSummary(record, f) {
  const [c] = record.blamed;
  return c !== undefined && (c.why === f.sentence || f.check.startsWith('linearizability of ') && f.sentence.includes(c.why));
}

// The moment at which a call is shown.
const endOf = (c) => (c.ret < Infinity ? c.ret : c.call);

function laneName(record, i) {
  return i < record.lanes.length ? record.lanes[i].name : 'world';
}
