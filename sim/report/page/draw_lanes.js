// SPDX-License-Identifier: Apache-2.0
// Replicas and nodes with their disks, and the calls of clients. No meaning hangs on colour alone: bars carry
// words, and what is out of order is hatched, dashed or marked.

const patterns = new Map();

function hatch(colour, ground, step) {
  const key = colour + ground + step;
  if (!patterns.has(key)) {
    const tile = document.createElement('canvas');
    tile.width = tile.height = step;
    const brush = tile.getContext('2d');
    brush.fillStyle = ground;
    brush.fillRect(0, 0, step, step);
    brush.strokeStyle = colour;
    brush.lineWidth = 1.2;
    brush.beginPath();
    for (const shift of [-step, 0, step]) {
      brush.moveTo(shift, step);
      brush.lineTo(shift + step, 0);
    }
    brush.stroke();
    patterns.set(key, pen.createPattern(tile, 'repeat'));
  }
  return patterns.get(key);
}

function roleFill(role) {
  if (role === 'down') return hatch(ink['down-line'], ink.down, 7);
  if (role === 'paused') return hatch(ink['paused-line'], ink.paused, 5);
  return ink[role] || ink.follower;
}

function drawReplicas() {
  for (const l of record.lanesWithBar) {
    const top = place.lanes[l.i].y + REPLICA.bar;
    let drawnTo = -1;
    record.rolesIndex[l.i].each(view.from, view.to, (k) => {
      const s = record.rolesOf[l.i][k];
      const [x0, x1] = [Math.max(xOf(s.from), GUTTER - 4), Math.min(xOf(s.to), view.width + 4)];
      if (x1 < drawnTo + 0.5 && x1 - x0 < 0.5) return;
      drawnTo = x1;
      drawRole(s, x0, Math.max(1, x1 - x0), top);
    });
  }
  if (view.show.disk) drawDisk();
}

function drawRole(s, x, width, top) {
  const look = s.role !== 'up' ? s.role : s.tags === '' ? 'follower' : 'leader';
  pen.fillStyle = roleFill(look);
  pen.fillRect(x, top, width, REPLICA.barHeight);
  pen.fillStyle = ink['role-edge'];
  pen.fillRect(x, top, 1, REPLICA.barHeight);
  if (look === 'leader') {
    pen.fillStyle = ink['leader-edge'];
    pen.fillRect(x, top, width, 3);
  }
  const visible = Math.max(x, GUTTER);
  const term = s.role === 'down' || s.term === 0 ? '' : ' · term ' + s.term;
  pen.font = look === 'leader' ? BOLD : UI;
  const room = x + width - visible - 10;
  const texts = record.lanes[s.lane].node ? [fitText(nodeText(s), room)] : [s.role + term, s.role === 'down' ? 'down' : String(s.term)];
  const text = texts.find((words) => pen.measureText(words).width <= room);
  if (text) {
    if (s.role === 'down' || s.role === 'paused') {
      pen.fillStyle = s.role === 'down' ? ink.down : ink.paused;
      pen.fillRect(visible + 2, top + 2, pen.measureText(text).width + 7, REPLICA.barHeight - 4);
    }
    pen.fillStyle = ink[look + '-ink'] || ink.ink;
    putText(text, visible + 5, top + REPLICA.barHeight / 2 + 0.5);
  }
  targets.push({x0: x, x1: x + width, y0: top, y1: top + REPLICA.barHeight, thing: {kind: 'role', i: s.i}});
}

function drawDisk() {
  const bad = [];
  const last = new Map();
  record.diskIndex.each(view.from, view.to, (i) => {
    const d = record.disk[i];
    const [x0, x1] = [xOf(d.from), xOf(d.to)];
    const top = place.lanes[d.lane].y + REPLICA.disk;
    if (d.what !== 'write' && d.what !== 'sync') {
      bad.push([d, x0, x1, top]);
      return;
    }
    const key = d.lane * 2 + (d.what === 'sync' ? 1 : 0);
    if (last.has(key) && x1 < last.get(key) + 0.7) return;
    last.set(key, Math.max(x1, x0 + 1));
    const height = d.what === 'sync' ? REPLICA.diskHeight : REPLICA.diskHeight / 2;
    pen.fillStyle = ink['disk-' + d.what];
    pen.fillRect(x0, top + REPLICA.diskHeight - height, Math.max(1, x1 - x0), height);
    targets.push({x0, x1: Math.max(x1, x0 + 3), y0: top - 2, y1: top + 10, thing: {kind: 'disk', i: d.i}});
  });
  bad.forEach(([d, x0, x1, top]) => drawDiskTrouble(d, x0, x1, top));
}

function drawDiskTrouble(d, x0, x1, top) {
  pen.fillStyle = ink.bad;
  pen.fillRect(x0, top, Math.max(2, x1 - x0), REPLICA.diskHeight);
  cross(x0 + 1, top + 3.5, 4, ink.bad);
  pen.font = '600 10' + UI.slice(2);
  const text = d.what;
  const width = pen.measureText(text).width + 6;
  pen.fillStyle = ink.card;
  pen.fillRect(x0 + 6, top - 3, width, 13);
  pen.fillStyle = ink.bad;
  putText(text, x0 + 9, top + 4);
  targets.push({x0: x0 - 4, x1: Math.max(x1, x0 + 6 + width), y0: top - 4, y1: top + 11, thing: {kind: 'disk', i: d.i}});
}

function cross(x, y, size, colour) {
  pen.strokeStyle = colour;
  pen.lineWidth = 2;
  pen.beginPath();
  pen.moveTo(x - size, y - size);
  pen.lineTo(x + size, y + size);
  pen.moveTo(x + size, y - size);
  pen.lineTo(x - size, y + size);
  pen.stroke();
}

// --- Calls -------------------------------------------------------------------------------------

function callBox(c) {
  const lane = place.lanes[c.lane];
  const end = Math.min(c.ret, c.ret === Infinity ? c.next : Infinity, record.duration);
  const [x0, x1] = [Math.max(xOf(c.call), GUTTER - 10), Math.min(xOf(end), view.width + 10)];
  return {x: x0, width: Math.max(c.impossible ? 6 : 2, x1 - x0), y: lane.calls + c.row * (CALL.height + CALL.gap)};
}

function drawCalls() {
  for (const l of record.lanes) {
    if (!hasBar(l)) line(GUTTER, place.lanes[l.i].y + 4, view.width, place.lanes[l.i].y + 4, ink.wire, 2);
  }
  const late = [];
  record.callsIndex.each(view.from, view.to, (i) => {
    const c = record.calls[i];
    if (c.ret === Infinity && c.next < view.from) return;
    if (c.impossible || c.label !== '' || isSelected('call', c.i)) late.push(c);
    else drawCall(c);
  });
  late.forEach(drawCall);
}

// From what was complete to what contradicts it.
function drawContradiction(c) {
  if (c.edge !== '' && c.proof) return drawDependency(c);
  if (c === record.blamed[0] && c.call <= view.to && c.ret >= view.from) labelCall(callBox(c), 'impossible: ' + callText(c));
  if (!c.after || c.after.ret < view.from || c.after.call > view.to) return;
  const [a, b] = [callBox(c.after), callBox(c)];
  // The arrow runs below the rows of calls, where it crosses no text.
  const below = place.lanes[c.after.lane].calls + view.rows[c.after.lane] * (CALL.height + CALL.gap) + 2;
  const [x0, x1] = [a.x + a.width, b.x + 2];
  const way = below > b.y ? -1 : 1;
  const tip = way < 0 ? b.y + CALL.height + 1 : b.y - 1;
  pen.strokeStyle = pen.fillStyle = ink.bad;
  pen.lineWidth = 1.5;
  pen.strokeRect(a.x - 2, a.y - 2, a.width + 4, CALL.height + 4);
  pen.setLineDash([3, 3]);
  pen.beginPath();
  for (const [x, y] of [[x0, a.y + CALL.height], [x0, below], [x1, below], [x1, tip]]) pen.lineTo(x, y);
  pen.stroke();
  pen.setLineDash([]);
  arrowHead(x1, tip, way * Math.PI / 2);
  labelCall(a, 'came first: ' + (c.after.order === null ? '' : '#' + c.after.order + ' ') + callText(c.after));
}

// Names a call of the evidence, however narrow its bar is. The label stands above the bar.
function labelCall(box, text) {
  pen.font = '600 10' + UI.slice(2);
  const short = fitText(text, 300);
  const half = pen.measureText(short).width / 2 + 3;
  drawTag(short, clamp(box.x + box.width / 2, GUTTER + half, view.width - half), box.y - 10, ink.bad, ink.card);
}

// An arrow of a cycle. It bends to its left, so that the arrow back keeps clear of it.
function drawDependency(c) {
  if (Math.max(c.call, c.proof.call) > view.to + (view.to - view.from) * 9) return;
  const [a, b] = [callBox(c.proof), callBox(c)].map((box) => ({x: box.x + box.width / 2, y: box.y + CALL.height / 2}));
  if (Math.max(a.x, b.x) < GUTTER || Math.min(a.x, b.x) > view.width) return;
  const length = Math.max(1, Math.hypot(b.x - a.x, b.y - a.y));
  const bend = {x: (a.x + b.x) / 2 + (b.y - a.y) / length * 44, y: (a.y + b.y) / 2 - (b.x - a.x) / length * 44};
  for (const end of [a, b]) end.y += Math.sign(bend.y - end.y) * (CALL.height / 2 + 2);
  pen.strokeStyle = pen.fillStyle = ink.bad;
  pen.lineWidth = 1.8;
  pen.beginPath();
  pen.moveTo(a.x, a.y);
  pen.quadraticCurveTo(bend.x, bend.y, b.x, b.y);
  pen.stroke();
  arrowHead(b.x, b.y, Math.atan2(b.y - bend.y, b.x - bend.x));
  drawTag(c.edge, (a.x + b.x + 2 * bend.x) / 4, (a.y + b.y + 2 * bend.y) / 4, ink['bad-soft'], ink.bad);
}

function drawTag(text, x, y, ground, colour) {
  pen.font = '600 10' + UI.slice(2);
  const width = pen.measureText(text).width + 6;
  pen.fillStyle = ground;
  pen.fillRect(x - width / 2, y - 7, width, 14);
  pen.fillStyle = colour;
  putText(text, x - width / 2 + 3, y + 0.5);
}

// A red line through everything at the moment of a finding, and a frame around whom it is about.
function drawFinding(f) {
  if (f.at < view.from || f.at > view.to) return;
  const x = Math.round(xOf(f.at)) + 0.5;
  line(x, place.top, x, place.bottom, ink.bad, 1.5);
  const lane = place.lanes[f.lane];
  if (!lane) return;
  pen.strokeStyle = ink.bad;
  pen.lineWidth = 2.5;
  pen.strokeRect(x - 7, lane.y + 2, 14, lane.height - 4);
  cross(x, lane.y + REPLICA.bar + REPLICA.barHeight / 2, 5, ink.bad);
  targets.push({x0: x - 7, x1: x + 7, y0: lane.y, y1: lane.y + REPLICA.disk, thing: {kind: 'finding', i: f.i}});
}

function drawCall(c) {
  const {x, y, width} = callBox(c);
  const unmatched = view.matchingCalls !== null && !view.matchingCalls.has(c);
  pen.globalAlpha = unmatched ? 0.3 : 1;
  pen.fillStyle = callFill(c, x, width);
  pen.fillRect(x, y, width, CALL.height);
  pen.strokeStyle = c.impossible ? ink.bad : ink[c.outcome + '-edge'];
  pen.lineWidth = c.impossible ? 2.5 : 1;
  pen.setLineDash(c.outcome === 'info' || c.outcome === 'open' ? [4, 3] : []);
  if (width > 5 || c.impossible) outline(x, y, width, c.outcome !== 'open');
  else fillThin(c, x, y, width);
  pen.setLineDash([]);
  if (isSelected('call', c.i) || view.matchingCalls?.has(c)) {
    pen.strokeStyle = ink.cursor;
    pen.lineWidth = 1.5;
    pen.strokeRect(x - 2, y - 2, width + 4, CALL.height + 4);
  }
  drawCallText(c, x, y, width);
  if (c.label !== '') drawTag(c.label, x > GUTTER + 26 ? x - 13 : x + width + 28, y + CALL.height / 2, ink.bad, ink.card);
  if (c.impossible) cross(x + width + 8, y + CALL.height / 2, 4.5, ink.bad);
  pen.globalAlpha = 1;
  targets.push({x0: x, x1: x + Math.max(4, width), y0: y, y1: y + CALL.height, thing: {kind: 'call', i: c.i}});
}

function fillThin(c, x, y, width) {
  pen.fillStyle = ink[c.outcome + '-edge'];
  pen.fillRect(x, y, Math.min(width, 3), CALL.height);
}

function outline(x, y, width, closed) {
  pen.beginPath();
  pen.moveTo(x + width, y + 0.5);
  pen.lineTo(x + 0.5, y + 0.5);
  pen.lineTo(x + 0.5, y + CALL.height - 0.5);
  pen.lineTo(x + width, y + CALL.height - 0.5);
  if (closed) pen.closePath();
  pen.stroke();
}

function callFill(c, x, width) {
  if (c.impossible) return ink['impossible'];
  if (c.outcome === 'fail') return hatch(ink['fail-line'], ink['fail'], 6);
  if (c.outcome !== 'open') return ink['call-' + c.outcome];
  const fade = pen.createLinearGradient(x, 0, x + Math.max(60, width), 0);
  fade.addColorStop(0, ink['call-open']);
  fade.addColorStop(1, ink['call-open'] + '00');
  return fade;
}

function drawCallText(c, x, y, width) {
  const inside = x + width - 3 - Math.max(x, GUTTER) - 4;
  const beside = Math.min(xOf(c.next), view.width) - x - width - 5 - (c.impossible ? 14 : 0);
  const goesBeside = inside < 60 && beside > inside;
  let left = goesBeside ? x + width + (c.impossible ? 17 : 3) : Math.max(x, GUTTER) + 4;
  const right = left + (goesBeside ? beside : inside);
  if (right - left < 16) return;
  pen.font = '600 10' + UI.slice(2);
  if (c.order !== null) {
    const place = '#' + c.order;
    const size = pen.measureText(place).width;
    if (size < right - left) {
      pen.fillStyle = ink['order'];
      putText(place, left, y + CALL.height / 2 + 0.5);
      left += size + 5;
    }
  }
  pen.font = '10.5' + UI.slice(2);
  const mark = {ok: '', fail: '× ', info: '? ', open: '… '}[c.outcome];
  const full = mark + c.resource + ' ' + callText(c);
  const short = mark + callText(c);
  pen.fillStyle = c.impossible ? ink.bad : ink['call-ink'];
  const text = pen.measureText(full).width <= right - left ? full : fitText(short, right - left);
  putText(text, left, y + CALL.height / 2 + 0.5);
}
