// SPDX-License-Identifier: Apache-2.0
// What was the case at the moment of the cursor: state and logs, the story, the order of calls.

const ENTRY_ROWS = 9;
const ROLE_SHORT = {leader: 'leader', candidate: 'cand.', 'pre-candidate': 'pre-c.', follower: 'follow', down: 'down', paused: 'paused'};

// What a replica has of an entry of the log.
const HOLDING = {
  committed: ['●', 'committed'], held: ['○', 'has it'], other: ['≠', 'has another'], absent: ['·', 'has none'],
};

function drawPanel() {
  $('cursor-time').textContent = showTime(view.cursor);
  if (record.hasCluster) drawState();
  if (record.lanesNode.length > 0) drawNodes();
}

function drawState() {
  const lanes = record.lanesReplica;
  const roles = lanes.map((l) => roleAt(record, l.i, view.cursor));
  const commits = lanes.map((l) => commitAt(record, l.i, view.cursor));
  const row = (title, cells) => element('tr', {}, element('th', {scope: 'row', colspan: 2}, title), ...cells);
  $('state').tHead.replaceChildren(
    element('tr', {}, element('th', {colspan: 2}, ''), ...lanes.map((l) => element('th', {scope: 'col'}, l.name))),
    row('role', roles.map((r) => element('td', {class: 'role ' + (r ? r.role : 'unknown'), title: r ? r.role : ''},
      r ? ROLE_SHORT[r.role] || r.role : '–'))),
    row('term', roles.map((r) => element('td', {}, r && r.role !== 'down' ? String(r.term) : '–'))),
    row('committed up to', commits.map((c, i) => element('td',
      {class: roles[i] && roles[i].role === 'down' ? 'faint' : ''}, c > 0 ? String(c) : '–'))));
  $('entries-conflict').disabled = !record.entries.some(differsNow);
  $('state').tBodies[0].replaceChildren(...entriesShown(commits).map((e) => entryRow(e, lanes)));
}

function drawNodes() {
  $('nodes').replaceChildren(...record.lanesNode.map((l) => {
    const s = roleAt(record, l.i, Math.min(view.cursor, record.ended));
    const look = !s ? 'unknown' : s.role === 'up' && s.tags !== '' ? 'tagged' : s.role;
    return element('li', {class: look}, element('b', {}, l.name), ' ' + (s ? nodeText(s) : '–'));
  }));
}

// Entries around the highest commit, or where the buttons led.
function entriesShown(commits) {
  const highest = Math.max(0, ...commits);
  const at = lowerBound(record.entries.length, (k) => record.entries[k].index, highest) + view.entryShift;
  const first = clamp(at - 5, 0, Math.max(0, record.entries.length - ENTRY_ROWS));
  view.entryFirst = first;
  return record.entries.slice(first, first + ENTRY_ROWS);
}

function entryRow(e, lanes) {
  const cells = lanes.map((l) => {
    const has = holding(e, l.i, view.cursor);
    return element('td', {class: has, title: l.name + ': ' + HOLDING[has][1]}, HOLDING[has][0]);
  });
  const isThere = lanes.some((l) => ['committed', 'held'].includes(holding(e, l.i, view.cursor)));
  return element('tr', {class: differsNow(e) ? 'differs' : isThere ? '' : 'ahead'},
    element('th', {scope: 'row', title: 'term ' + e.term + ', index ' + e.index}, e.term + '/' + e.index),
    element('td', {class: 'text', title: e.text}, e.text), ...cells);
}

const differsNow = (e) => e.rivals.length > 0 && record.lanesReplica.some((l) => holding(e, l.i, view.cursor) === 'other');

function nextConflict() {
  const after = view.entryFirst + 5;
  const n = record.entries.length;
  for (let k = 1; k <= n; ++k) {
    const i = (after + k) % n;
    if (!differsNow(record.entries[i])) continue;
    view.entryShift += i - after;
    changed();
    return;
  }
}

// --- What happened -----------------------------------------------------------------------------

function fillStory() {
  const items = record.story.map((s, i) => element('li', {class: s.kind},
    element('button', {type: 'button', 'data-at': s.at, 'data-story': i},
      element('time', {}, showTime(s.at, 3)), element('span', {}, s.text))));
  if (items.length === 0) items.push(element('li', {class: 'none'}, 'Nothing out of the ordinary.'));
  $('story').replaceChildren(...items);
}

let markedStory = -1;
function markStory(isNew) {
  const now = lowerBound(record.story.length, (k) => record.story[k].at, view.cursor + 1) - 1;
  const list = $('story');
  if (now === markedStory && !isNew || now >= list.children.length) return;
  if (markedStory >= 0) list.children[markedStory].classList.remove('now');
  markedStory = now;
  if (now < 0) return;
  const item = list.children[now];
  item.classList.add('now');
  list.scrollTop = item.offsetTop - list.clientHeight * 0.55;
}

// --- The order that explains the calls ---------------------------------------------------------

function fillResources() {
  const counts = new Map();
  for (const c of record.calls) counts.set(c.resource, (counts.get(c.resource) || 0) + 1);
  const names = [...counts.keys()].sort();
  $('resource').replaceChildren(...names.map((name) => element('option', {value: name}, name)));
  const impossible = record.impossible[0];
  const busiest = names.reduce((best, name) => (best === null || counts.get(name) > counts.get(best) ? name : best), null);
  if (names.length > 0) $('resource').value = impossible ? impossible.resource : busiest;
}

function drawOrder() {
  const mine = record.calls.filter((c) => c.resource === $('resource').value);
  const placed = mine.filter((c) => c.order !== null).sort((a, b) => a.order - b.order);
  const upTo = placed.reduce((n, c, i) => (c.call <= view.cursor ? i + 1 : n), 0);
  const near = placed.slice(Math.max(0, upTo - 10), upTo + 6);
  const rows = near.map((c) => orderRow(c, c.call <= view.cursor));
  for (const c of mine.filter((o) => o.impossible)) {
    const after = near.findIndex((o) => o.call > c.ret);
    if (near.length === 0 || c.call >= near[0].call && (after >= 0 || upTo === placed.length || near[near.length - 1].ret >= c.call))
      rows.splice(after < 0 ? rows.length : after, 0, orderRow(c, true));
  }
  $('order-rows').replaceChildren(rows.length > 0 ? element('table', {}, element('tbody', {}, ...rows))
    : element('p', {}, 'No order was recorded for these calls.'));
  const bad = $('order').querySelector('.impossible') || $('order').querySelector('.ahead');
  if (bad) $('order').scrollTop = bad.offsetTop + bad.offsetHeight + 30 - $('order').clientHeight;
}

function orderRow(c, reached) {
  const when = showTime(c.call, 3) + ' – ' + (c.ret < Infinity ? showTime(c.ret, 3) : 'never');
  return element('tr', {class: c.impossible ? 'impossible' : reached ? '' : 'ahead', 'data-kind': 'call', 'data-i': c.i, title: when},
    element('th', {scope: 'row'}, c.label !== '' ? c.label : c.impossible ? 'fits nowhere' : '#' + c.order),
    element('td', {}, laneName(record, c.lane)),
    element('td', {}, callText(c), c.impossible ? element('em', {}, c.why) : null));
}
