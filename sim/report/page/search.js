// SPDX-License-Identifier: Apache-2.0
// The filter of the trace, and the search in lines, calls and messages. All words must occur, in any field.

// Changes any of `query`, `nodes` and `kind` of the view.
function filter(choice) {
  Object.assign(view, choice, {hits: [], hit: -1, matchingCalls: null});
  // Each text of the run is looked at once.
  const tests = view.query.toLowerCase().split(/\s+/).filter((word) => word !== '').map((word) => ({
    word,
    texts: Uint8Array.from(record.texts, (text) => (text.toLowerCase().includes(word) ? 1 : 0)),
    lanes: record.lanes.map((l) => l.name.toLowerCase() === word),
  }));
  view.lines = [...record.log.keys()].filter((i) => {
    const l = record.log[i];
    return isChosen(l.lane) && (view.kind === '' || record.texts[l.kind] === view.kind) &&
      tests.every((t) => t.texts[l.words] || t.texts[l.kind] || t.lanes[l.lane]);
  });
  if (tests.length > 0) findHits(tests);
  showHits();
  changed();
}

const isChosen = (lane) => view.nodes.size === 0 || view.nodes.has(lane);

function findHits(tests) {
  view.matchingCalls = new Set(record.calls.filter((c) => {
    const words = [laneName(record, c.lane), c.resource, callText(c), c.why, OUTCOME_WORDS[c.outcome], c.outcome,
      'process ' + c.process, c.order === null ? '' : '#' + c.order, c.impossible ? 'impossible' : ''].join(' ').toLowerCase();
    return isChosen(c.lane) && tests.every((t) => words.includes(t.word));
  }));
  view.hits = view.lines.map((i) => ({kind: 'line', i, at: record.log[i].at}));
  const m = record.messages;
  for (let i = 0; i < m.length; ++i) {
    const matches = (t) => t.texts[m.label[i]] || t.lanes[m.from[i]] || t.lanes[m.to[i]] || FATES[m.fate[i]] === t.word;
    if ((isChosen(m.from[i]) || isChosen(m.to[i])) && tests.every(matches)) view.hits.push({kind: 'message', i, at: m.sent[i]});
  }
  for (const c of view.matchingCalls) view.hits.push({kind: 'call', i: c.i, at: endOf(c)});
  view.hits.sort((a, b) => a.at - b.at);
}

function showHits() {
  const n = view.hits.length;
  $('search').value = view.query;
  $('hits').textContent = view.matchingCalls === null ? '' : n === 0 ? 'no hits'
    : view.hit < 0 ? plural(n, 'hit', 'hits') : showCount(view.hit + 1) + ' of ' + showCount(n);
  $('hit-next').disabled = $('hit-back').disabled = n === 0;
}

// Calls come before lines of the same word: whoever searches "impossible" wants the call.
function jumpToHit(direction) {
  const n = view.hits.length;
  if (n === 0) return;
  if (view.hit < 0) {
    const here = view.hits.findIndex((h) => h.kind === 'call' && record.calls[h.i].impossible);
    const next = view.hits.findIndex((h) => h.at >= view.cursor);
    view.hit = here >= 0 ? here : next >= 0 ? next : 0;
  } else {
    view.hit = (view.hit + direction + n) % n;
  }
  goTo(view.hits[view.hit]);
  showHits();
}
