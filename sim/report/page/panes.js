// SPDX-License-Identifier: Apache-2.0
// The tabs of the lower panel, and the edges that resize the panels.

// What a tab draws while it is open. The argument says whether it has just been opened.
const TAB_DRAWERS = {
  story: markStory,
  trace: drawTrace,
  order: drawOrder,
  load: () => { drawLatency(); drawRate(); },
};

const tabPanels = () => [...document.querySelectorAll('[role="tabpanel"]')];

function startPanes() {
  $('tabs').replaceChildren(...tabPanels().map((panel) => {
    const tab = element('button', {type: 'button', role: 'tab', id: 'tab-' + panel.id, 'aria-controls': panel.id}, panel.dataset.title);
    tab.addEventListener('click', () => openTab(panel.id));
    panel.setAttribute('aria-labelledby', tab.id);
    panel.hidden = true;
    return tab;
  }));
  bindEdge($('side-edge'), $('side'), {size: 'width', axis: 'clientX', keys: {ArrowLeft: 1, ArrowRight: -1}});
  bindEdge($('drawer-edge'), $('drawer'), {size: 'height', axis: 'clientY', keys: {ArrowUp: 1, ArrowDown: -1}});
}

// A page may lack the tab.
function openTab(name) {
  if ($('tab-' + name)) view.tab = name;
  changed();
}

function drawTabs() {
  const isNew = $(view.tab).hidden;
  for (const panel of tabPanels()) {
    panel.hidden = panel.id !== view.tab;
    $('tab-' + panel.id).setAttribute('aria-selected', !panel.hidden);
  }
  TAB_DRAWERS[view.tab]?.(isNew);
}

// The panel lies behind its edge, so it grows as the edge moves left or up.
function bindEdge(edge, panel, {size, axis, keys}) {
  const step = 40;
  const resize = (by) => { panel.style[size] = Math.max(0, panel.getBoundingClientRect()[size] + by) + 'px'; };
  edge.addEventListener('pointerdown', (event) => {
    event.preventDefault();
    edge.setPointerCapture(event.pointerId);
  });
  edge.addEventListener('pointermove', (event) => {
    if (!edge.hasPointerCapture(event.pointerId)) return;
    const box = edge.getBoundingClientRect();
    resize((axis === 'clientX' ? box.x : box.y) + box[size] / 2 - event[axis]);
  });
  edge.addEventListener('keydown', (event) => {
    if (!Object.hasOwn(keys, event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    resize(keys[event.key] * step);
  });
}
