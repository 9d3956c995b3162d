// SPDX-License-Identifier: Apache-2.0
// The run told as a list of sentences: faults, leaders, what disks lost, and what clients saw of it.

const STORY_MAX = 2000;  // the last sentences: what was found is at the end
const LOSSES_TOLD = 40;

function storyOf(record) {
  const told = [];
  const tell = (at, kind, text) => told.push({at, kind, text});
  for (const f of record.faults) tellFault(record, f, tell);
  if (record.calm !== null) tell(record.calm, 'end', tellCalm(record));
  for (const spans of record.rolesOf)
    spans.forEach((s, i) => (record.lanes[s.lane].node ? tellNode : tellRole)(record, s, spans[i - 1], tell));
  for (const d of record.disk) {
    if (d.what !== 'write' && d.what !== 'sync')
      tell(d.from, 'disk', diskTitle(record, d) + (d.label ? ': ' + d.label : '') + '.');
  }
  for (const l of record.losses.slice(-LOSSES_TOLD)) tell(l.at, 'lost', 'A message does not arrive (' + l.fate + '), ' + l.text + '.');
  for (const e of record.entries) tellConflict(record, e, tell);
  for (const c of record.impossible.filter((o) => o.edge !== '')) tell(c.call, 'impossible', c.why);
  for (const kind of record.impossibleKinds) tellImpossible(record, kind, tell);
  for (const [f, ...others] of record.causes)
    tell(f.at, 'finding', 'The check “' + f.check + '” fails' + (f.where ? ' at ' + f.where : '') +
      (isInSummary(record, f) ? '.' : ': ' + firstLine(f.sentence)) +
      (others.length > 0 ? ' (and ' + others.length + ' more like it)' : ''));
  return told.sort((a, b) => a.at - b.at).slice(-STORY_MAX);
}

function whoIsHit(record, f) {
  return f.lanes.size > 0 ? [...f.lanes].map((l) => laneName(record, l)).join(', ') : 'all hosts';
}

// Whom it hit and what that did to them: "n2 receives nothing".
function faultEffect(record, f) {
  return f.label === '' ? whoIsHit(record, f) : f.lanes.size > 0 ? whoIsHit(record, f) + ' ' + f.label : f.label;
}

function faultText(record, f) {
  const effect = faultEffect(record, f);
  return effect.includes(f.kind) ? effect : f.kind + ': ' + effect;
}

function tellFault(record, f, tell) {
  const words = faultWords(record, f.kind);
  tell(f.from, 'fault', 'Fault ' + faultText(record, f) + (words ? ' (' + words + ').' : '.'));
  if (f.to > f.from && f.to < record.duration && f.to !== record.calm) tell(f.to, 'end', 'Fault ends: ' + faultText(record, f) + '.');
}

// The end of a run: whoever is left must bring everything to a good end.
function tellCalm(record) {
  const lasting = record.faults.some((f) => f.from <= record.calm && f.to > record.calm);
  return 'All ' + (lasting ? 'other ' : '') + 'faults end. From here on nothing new goes wrong' +
    (record.hasCluster ? ', and every call must be answered.' : '.');
}

function tellRole(record, s, before, tell) {
  const name = laneName(record, s.lane);
  const was = before ? before.role : '';
  if (s.role === 'leader') tell(s.from, 'leader', name + ' becomes leader of term ' + s.term + '.');
  else if (s.role === 'down') tell(s.from, 'down', name + ' goes down.');
  else if (s.role === 'paused') tell(s.from, 'down', name + ' is paused.');
  else if (was === 'down') tell(s.from, 'up', name + ' is up again.');
  else if (was === 'paused') tell(s.from, 'up', name + ' resumes.');
  else if (was === 'leader') tell(s.from, 'leader', name + ' is no longer leader: ' + s.role + ' in term ' + s.term + '.');
  else if (s.role === 'candidate' && was !== 'candidate')
    tell(s.from, 'vote', name + ' asks for votes in term ' + s.term + '.');
}

function tellNode(record, s, before, tell) {
  const name = laneName(record, s.lane);
  const {role, tags} = before || {role: s.role, tags: ''};
  if (s.role === 'down' && role !== 'down') tell(s.from, 'down', name + ' goes down.');
  else if (s.role === 'paused' && role !== 'paused') tell(s.from, 'down', name + ' is paused.');
  else if (s.role === 'up' && role !== 'up') tell(s.from, 'up', name + (role === 'down' ? ' starts.' : ' resumes.'));
  if (s.role !== 'down' && s.tags !== tags)
    tell(s.from, 'leader', name + (s.tags === '' ? ' is no longer tagged ' + tags : ' is now tagged ' + s.tags) + '.');
}

function tellConflict(record, e, tell) {
  const times = e.rivals.length === 0 ? [] : e.committed.filter((at) => typeof at === 'number');
  if (times.length === 0) return;
  const at = Math.min(...times);
  const others = record.lanesReplica.filter((l) => holding(e, l.i, at) === 'other').map((l) => l.name);
  if (others.length === 0) return;
  tell(at, 'entry', 'Entry ' + e.term + '/' + e.index + ' (' + e.text + ') is committed; another entry has that index on ' +
    others.join(', ') + '.');
}

// The last calls on the same resource that were complete before it: what it should have seen.
function tellImpossible(record, [c, ...others], tell) {
  const last = record.calls.filter((o) => o !== c.proof && o.resource === c.resource && o.outcome === 'ok' && !o.impossible)
    .filter((o) => precedes(o, c)).sort((a, b) => b.ret - a.ret);
  [...(c.proof ? [c.proof] : []), ...last.slice(0, 3)]
    .forEach((o) => tell(o.ret, 'call', laneName(record, o.lane) + ' is answered: ' + o.resource + ' ' + callText(o) + '.'));
  tell(c.call, 'call', laneName(record, c.lane) + ' calls ' + c.resource + ' ' + c.f + '(' + c.args + ').');
  if (c.ret < Infinity)
    tell(c.ret, 'impossible', laneName(record, c.lane) + ' is answered: ' + c.resource + ' ' + callText(c) +
      (c === record.blamed[0] ? '. This answer is impossible.' : '. Impossible: ' + c.why) +
      (others.length > 0 ? ' (and ' + plural(others.length, 'call', 'calls') + ' like it)' : ''));
}
