// SPDX-License-Identifier: Apache-2.0
// Latency and rate over the whole run, on the bands of its faults.

const LOAD = {height: 116, left: 58, top: 5, bottom: 14};

// Draws the frame of a plot. Returns the pen, and the x of a moment.
function beginPlot(id, ticks) {
  const width = $(id).clientWidth;
  const brush = fitCanvas($(id), width, LOAD.height);
  const x = (at) => LOAD.left + at / record.duration * (width - LOAD.left - 4);
  const floor = LOAD.height - LOAD.bottom;
  brush.globalAlpha = 0.16;
  for (const f of record.faults) {
    brush.fillStyle = faultColour(f.kind);
    brush.fillRect(x(f.from), LOAD.top, Math.max(1, x(Math.min(f.to, record.duration)) - x(f.from)), floor - LOAD.top);
  }
  Object.assign(brush, {globalAlpha: 1, font: '10' + UI.slice(2), textBaseline: 'middle', textAlign: 'right'});
  for (const [share, text] of ticks) {
    brush.fillStyle = ink.line;
    brush.fillRect(LOAD.left, levelOf(share), width - LOAD.left - 4, 1);
    brush.fillStyle = ink.soft;
    brush.fillText(text, LOAD.left - 5, levelOf(share));
  }
  const step = tickStep(record.duration / 6);
  brush.textAlign = 'center';
  for (let at = 0; at < record.duration * 0.96; at += step) brush.fillText(at === 0 ? '0' : showDuration(at), x(at), LOAD.height - 5);
  brush.fillStyle = ink.cursor;
  brush.fillRect(x(view.cursor) - 0.5, LOAD.top, 1, floor - LOAD.top);
  return [brush, x];
}

const levelOf = (share) => LOAD.height - LOAD.bottom - share * (LOAD.height - LOAD.bottom - LOAD.top);

// `shareOf` gives the height for a slice, or null where the line has a gap.
function drawSeries([brush, x], colour, dashes, shareOf) {
  const length = record.ended / record.load.length;
  Object.assign(brush, {strokeStyle: colour, lineWidth: 1.5});
  brush.setLineDash(dashes);
  brush.beginPath();
  record.load.forEach((slice, i) => {
    if (shareOf(slice) === null) return;
    const y = levelOf(shareOf(slice));
    if (i === 0 || shareOf(record.load[i - 1]) === null) brush.moveTo(x(i * length), y);
    else brush.lineTo(x(i * length), y);
    brush.lineTo(x((i + 1) * length), y);
  });
  brush.stroke();
}

function drawLatency() {
  const powers = record.load.flatMap((slice) => slice.latencies).map((ns) => Math.log10(Math.max(ns, 1e3)));
  const low = powers.length === 0 ? 6 : Math.floor(Math.min(...powers));
  const high = Math.max(low + 1, Math.ceil(Math.max(low, ...powers)));
  const share = (power) => (power - low) / (high - low);
  const ticks = [];
  for (let power = low; power <= high; power += Math.ceil((high - low) / 4)) ticks.push([share(power), showDuration(10 ** power)]);
  const plot = beginPlot('latency', ticks);
  [[2, ink.soft, [1, 2]], [1, ink['clock-1'], [4, 2]], [0, ink['clock-2'], []]].forEach(([which, colour, dashes]) =>
    drawSeries(plot, colour, dashes, (slice) =>
      (slice.latencies.length === 0 ? null : share(Math.log10(Math.max(slice.latencies[which], 1e3))))));
}

function drawRate() {
  const perSecond = (count) => count * record.load.length * SECOND / record.ended;
  const most = tickStep(Math.max(1, ...record.load.flatMap((slice) => slice.ended.map(perSecond))));
  const plot = beginPlot('rate', [0, 0.5, 1].map((share) => [share, showCount(share * most)]));
  [[1, ink['fail-edge'], [1, 2]], [2, ink['info-edge'], [4, 2]], [0, ink['ok-edge'], []]].forEach(([outcome, colour, dashes]) =>
    drawSeries(plot, colour, dashes, (slice) =>
      (outcome > 0 && slice.ended[outcome] === 0 ? null : perSecond(slice.ended[outcome]) / most)));
}

function startLoad() {
  if (record.load.every((slice) => slice.ended.every((count) => count === 0))) {
    $('load').remove();
    return;
  }
  for (const plot of [$('latency'), $('rate')]) {
    plot.addEventListener('click', (event) =>
      moveCursor((event.offsetX - LOAD.left) / (plot.clientWidth - LOAD.left - 4) * record.duration, true));
  }
}
