// SPDX-License-Identifier: Apache-2.0
// The pointer on the picture: drag, wheel, click, and what lies under it.

const TIP_MAX = 200;  // characters of a line; the selection has the rest
let drag = null;

// The ruler covers the lanes that are scrolled away.
const beneathRuler = (y) => (y - $('stage').scrollTop < place.top ? y - $('stage').scrollTop : y);

function thingAt(x, pointerY) {
  if (x < GUTTER) return null;
  const y = beneathRuler(pointerY);
  for (let i = targets.length - 1; i >= 0; --i) {
    const t = targets[i];
    if (x >= t.x0 - 1 && x <= t.x1 + 1 && y >= t.y0 && y <= t.y1) return t.thing;
  }
  const arrow = arrowNear(x, y);
  return arrow ? {kind: 'message', i: arrow[0]} : null;
}

function showTip(thing, x, y) {
  const tip = $('tip');
  tip.hidden = thing === null;
  canvas.style.cursor = drag ? 'grabbing' : thing ? 'pointer' : 'crosshair';
  if (thing === null) return;
  const {title, lines} = describe(thing);
  tip.replaceChildren(element('strong', {}, clipped(title, TIP_MAX)), ...lines.map((text) => element('span', {}, clipped(text, TIP_MAX))));
  tip.style.left = clamp(x + 14, 4, view.width - tip.offsetWidth - 4) + 'px';
  const below = y + 18 - $('stage').scrollTop + tip.offsetHeight < $('stage').clientHeight;
  tip.style.top = (below ? y + 18 : y - tip.offsetHeight - 10) + 'px';
}

function positionOf(event) {
  const box = canvas.getBoundingClientRect();
  return [event.clientX - box.left, event.clientY - box.top];
}

function bindPointer() {
  canvas.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    const [x, y] = positionOf(event);
    drag = {x, y, id: event.pointerId, from: view.from, to: view.to, scroll: $('stage').scrollTop, clientY: event.clientY, moved: false};
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    const [x, y] = positionOf(event);
    if (!drag) {
      showTip(thingAt(x, y), x, y);
      return;
    }
    drag.moved = drag.moved || Math.abs(x - drag.x) + Math.abs(event.clientY - drag.clientY) > 4;
    if (!drag.moved) return;
    const shift = (x - drag.x) / (view.width - GUTTER) * (drag.to - drag.from);
    $('stage').scrollTop = drag.scroll - (event.clientY - drag.clientY);
    showWindow(drag.from - shift, drag.to - shift);
    showTip(null);
  });
  canvas.addEventListener('pointerup', (event) => {
    if (drag && !drag.moved) clickPicture(...positionOf(event));
    drag = null;
  });
  canvas.addEventListener('pointercancel', () => { drag = null; });
  canvas.addEventListener('pointerleave', () => showTip(null));
  canvas.addEventListener('wheel', (event) => {
    const [x] = positionOf(event);
    if (x < GUTTER) return;  // over the names the wheel scrolls the lanes
    event.preventDefault();
    const span = view.to - view.from;
    const sideways = event.shiftKey ? event.deltaY : event.deltaX;
    if (Math.abs(sideways) > Math.abs(event.deltaY) || event.shiftKey)
      showWindow(view.from + sideways / 800 * span, view.to + sideways / 800 * span);
    else zoom(Math.exp(clamp(event.deltaY, -200, 200) / 400), timeOf(x));
  }, {passive: false});
}

function clickPicture(x, y) {
  if (x < GUTTER) return clickName(beneathRuler(y));
  select(thingAt(x, y));
  moveCursor(timeOf(x));
}

function clickName(y) {
  const lane = place.lanes.findIndex((l) => y >= l.y && y < l.y + l.height);
  if (lane < 0 || record.isOfHistory) return;
  toggleNode(lane);
  openTab('trace');
}
