// SPDX-License-Identifier: Apache-2.0
// The address of the page holds the view, so that a link leads to a moment:
// #at=2.5&from=2&to=3&select=call-17&tab=trace&node=db1&node=db2&kind=log&search=sync

const ADDRESS_DELAY_MS = 200;  // browsers limit how often an address may change
let addressTimer = 0;

function addressOfView() {
  const seconds = (ns) => Math.round(ns) / SECOND;
  const fields = [['at', seconds(view.cursor)], ['from', seconds(view.from)], ['to', seconds(view.to)],
    ['select', view.selection ? view.selection.kind + '-' + view.selection.i : ''], ['tab', view.tab],
    ...[...view.nodes].map((lane) => ['node', laneName(record, lane)]), ['kind', view.kind], ['search', view.query]];
  return '#' + new URLSearchParams(fields.filter(([, value]) => value !== ''));
}

function writeAddress() {
  clearTimeout(addressTimer);
  addressTimer = setTimeout(() => history.replaceState(null, '', addressOfView()), ADDRESS_DELAY_MS);
}

// People edit and shorten links, so a field that is missing or wrong is ignored.
function readAddress() {
  if (location.hash.length <= 1) return;
  const fields = new URLSearchParams(location.hash.slice(1));
  const [at, from, to] = ['at', 'from', 'to'].map((name) => Math.round(parseFloat(fields.get(name)) * SECOND));
  const lanes = [...new Set([...record.lanes.keys(), ...record.log.map((l) => l.lane)])];
  const kind = fields.get('kind');
  filter({
    query: fields.get('search') ?? '',
    nodes: new Set(lanes.filter((lane) => fields.has('node', laneName(record, lane)))),
    kind: record.log.some((l) => record.texts[l.kind] === kind) ? kind : '',
  });
  openTab(fields.get('tab'));
  const thing = thingNamed(fields.get('select'));
  if (thing) goTo(thing);
  else select(null);
  if (Number.isFinite(at)) moveCursor(at, true);
  if (Number.isFinite(to - from) && from < to) showWindow(from, to);
}

function thingNamed(name) {
  const [, kind, number] = /^([a-z]+)-(\d+)$/.exec(name) ?? [];
  return Object.hasOwn(THINGS, kind) && Number(number) < THINGS[kind].list.length ? {kind, i: Number(number)} : null;
}
