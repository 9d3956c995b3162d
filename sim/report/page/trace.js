// SPDX-License-Identifier: Apache-2.0
// The lines of the trace that the filter leaves. Only the rows in sight exist, so a list of any length scrolls to its end.

const TRACE_ROW = 17;  // pixels

function startTrace() {
  const lanes = [...new Set(record.log.map((l) => l.lane))].sort((a, b) => a - b);
  $('trace-nodes').replaceChildren(...lanes.map((lane) => {
    const chip = element('button', {type: 'button', 'data-lane': lane}, laneName(record, lane));
    chip.addEventListener('click', () => toggleNode(lane));
    return chip;
  }));
  const kinds = [...new Set(record.log.map((l) => record.texts[l.kind]))].sort();
  $('trace-kind').replaceChildren(element('option', {value: ''}, 'all kinds'),
    ...kinds.map((kind) => element('option', {value: kind}, kind)));
  $('trace-kind').addEventListener('change', () => filter({kind: $('trace-kind').value}));
  $('trace-view').addEventListener('scroll', drawTraceRows);
  $('trace').style.setProperty('--row', TRACE_ROW + 'px');
  $('trace').style.setProperty('--name', clamp(Math.max(...lanes.map((lane) => laneName(record, lane).length)), 5, 24) + 'ch');
}

function toggleNode(lane) {
  filter({nodes: view.nodes.symmetricDifference(new Set([lane]))});
}

// The row of the selected line, or else of the last line at or before the cursor.
function markedRow() {
  const {lines, selection} = view;
  if (selection?.kind === 'line' && record.log[selection.i].at === view.cursor) {
    const row = lowerBound(lines.length, (k) => lines[k], selection.i);
    if (lines[row] === selection.i) return row;
  }
  return lowerBound(lines.length, (k) => record.log[lines[k]].at, view.cursor + 1) - 1;
}

let followed = {};  // what the list was last scrolled to

function drawTrace(isNew) {
  for (const chip of $('trace-nodes').children) chip.setAttribute('aria-pressed', view.nodes.has(Number(chip.dataset.lane)));
  $('trace-kind').value = view.kind;
  const [count, all] = [view.lines.length, plural(record.log.length, 'line', 'lines')];
  const isCut = record.leftOut.some((what) => what.endsWith('trace'));
  $('trace-note').textContent = (count < record.log.length ? showCount(count) + ' of ' + all + ' match' : all) +
    (isCut ? '; the page has only the last ones' : '');
  $('trace-rows').style.cssText = 'height: ' + count * TRACE_ROW + 'px';  // the padding of a longer list goes too
  const list = $('trace-view');
  const top = markedRow() * TRACE_ROW;
  const isInSight = top >= list.scrollTop && top + TRACE_ROW <= list.scrollTop + list.clientHeight;
  if (!isInSight && (isNew || top !== followed.top || view.lines !== followed.lines)) list.scrollTop = top - list.clientHeight / 2;
  followed = {top, lines: view.lines};
  drawTraceRows();
}

function drawTraceRows() {
  const list = $('trace-view');
  const first = Math.floor(list.scrollTop / TRACE_ROW);
  const marked = markedRow();
  const rows = view.lines.slice(first, first + Math.ceil(list.clientHeight / TRACE_ROW) + 1).map((i, k) => {
    const l = record.log[i];
    const look = first + k === marked ? 'now' : first + k > marked ? 'ahead' : '';
    return element('button', {type: 'button', 'data-kind': 'line', 'data-i': i, class: look},
      element('time', {}, showTime(l.at).slice(0, -2)), element('b', {}, laneName(record, l.lane)), element('i', {}, record.texts[l.kind]),
      element('span', {}, record.texts[l.words]));
  });
  if (view.lines.length === 0)
    rows.push(element('p', {class: 'none'}, record.log.length > 0 ? 'No line of the trace matches.' : 'The trace is empty.'));
  // A row that is replaced would take the focus with it.
  if ($('trace-rows').contains(document.activeElement)) list.focus({preventScroll: true});
  $('trace-rows').style.paddingTop = first * TRACE_ROW + 'px';
  $('trace-rows').replaceChildren(...rows);
}
