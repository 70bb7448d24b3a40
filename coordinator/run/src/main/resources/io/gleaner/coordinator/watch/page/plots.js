'use strict';
// "Over time" and "How long items take", drawn by uPlot. The wording of numbers and times is picture.js's.

const colour = name => getComputedStyle(document.documentElement).getPropertyValue('--' + name);
const font = () => '12px ' + getComputedStyle(document.body).fontFamily;
const WHOLE = Array.from({length: 12}, (_, power) => [1, 2, 5].map(n => n * 10 ** power)).flat();
const plots = {};
const views = {};

/**
 * Shows a view, if there is one: its data, the ranges x and y, tick(x), reading(index), marks and a summary.
 * A plot is made once and then given new data, so that the pointer and the keys keep their place.
 */
function plot(id, options, view) {
  if (!view) return;
  const box = $(id);
  box.setAttribute('aria-label', view.summary);
  views[id] = view;
  const u = plots[id] ??= newPlot(box, options());
  u.batch(() => {
    if (u.width !== box.clientWidth) u.setSize({width: box.clientWidth, height: u.height});
    u.setData(view.data);
    // The ticks' words may change where the ranges do not.
    u.redraw(false, true);
  });
  if (u.chosen !== undefined) choose(u, u.valToIdx(u.chosen));
}

function newPlot(box, {time, axis, series}) {
  const view = () => views[box.id];
  const look = {font: font(), stroke: () => colour('quiet'), grid: {stroke: () => colour('line'), width: 1}, ticks: {show: false}};
  const wide = text => 7 * text.length;
  // A label that the edge would cut is left out.
  const whole = (u, x, text) => {
    const at = u.bbox.left / uPlot.pxRatio + u.valToPos(x, 'x');
    return Math.min(at, u.width - at) >= wide(text) / 2 ? text : '';
  };
  const output = $(box.id + '-reading');
  const read = u => {
    const text = u.cursor.idx === null ? '' : view().reading(u.cursor.idx);
    // A screen reader would say it again.
    if (output.textContent !== text) output.textContent = text;
  };
  const u = new uPlot({
    width: box.clientWidth, height: box.clientHeight, padding: [36, 20, 0, 0], ms: 1, legend: {show: false},
    cursor: {y: false, drag: {x: false, setScale: false}, points: {size: 8}},
    scales: {x: {time, range: () => view().x}, y: {range: () => view().y}},
    axes: [
      {...look, ...axis, size: 24, gap: 8, grid: {show: false}, ticks: {...look.grid, size: 4},
        space: () => 24 + wide(view().widest), values: (u, xs) => xs.map(x => whole(u, x, view().tick(x)))},
      {...look, incrs: WHOLE, space: 26, size: () => 12 + wide(number(view().y[1])), values: (u, ys) => ys.map(number)}],
    series: [{}, ...series], hooks: {draw: [u => drawMarks(u, view().marks)], setCursor: [read]}}, view().data, box);
  box.addEventListener('keydown', event => {
    const at = u.cursor.idx ?? -1;
    const last = u.data[0].findLastIndex((_, i) => view().reading(i));
    const to = {ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last}[event.key];
    if (to === undefined) return;
    event.preventDefault();
    choose(u, Math.min(Math.max(0, to), last));
  });
  box.addEventListener('pointermove', () => delete u.chosen);
  box.addEventListener('blur', () => {
    delete u.chosen;
    u.setCursor({left: -10, top: -10});
  });
  return u;
}

/** What the keys have chosen stays chosen while the axis grows. */
function choose(u, index) {
  u.chosen = u.data[0][index];
  u.setCursor({left: u.valToPos(u.chosen, 'x'), top: 0});
}

/** A dotted line for each mark, and its label in a row of its own above the plot: to the left, where there is room. */
function drawMarks({ctx: pen, bbox, valToPos}, marks) {
  const scale = uPlot.pxRatio;
  pen.save();
  pen.scale(scale, scale);
  Object.assign(pen, {font: '600 ' + font(), fillStyle: colour('text'), strokeStyle: colour('text'), lineWidth: 1, textAlign: 'left', textBaseline: 'top'});
  pen.setLineDash([2, 3]);
  // From the top, so that no line runs through a label.
  for (const [row, [value, label]] of [...marks.entries()].reverse()) {
    const [x, y] = [Math.round(valToPos(value, 'x', true) / scale) + 0.5, 19 - 17 * row];
    const {width} = pen.measureText(label);
    const left = x > width + 5 ? x - width - 5 : x + 5;
    pen.stroke(new Path2D(`M${x} ${y}V${(bbox.top + bbox.height) / scale}`));
    pen.clearRect(left, y, width, 13);
    pen.fillText(label, left, y);
  }
  pen.restore();
}

const courseOptions = () => ({time: true, series: [
  {stroke: () => colour('done'), fill: () => colour('soft'), width: 2, pxAlign: 0, points: {show: false}},
  {stroke: () => colour('done'), width: 2, pxAlign: 0, dash: [3 * uPlot.pxRatio, 5 * uPlot.pxRatio], points: {show: false}},
  {stroke: () => colour('failed'), paths: () => null, points: {show: true, size: 9, width: 1, fill: () => colour('failed'), stroke: () => colour('card')}}]});

function courseView(p) {
  const {from, width, done, failed} = p.course;
  if (!done.length) return null;
  const now = p.over ? from + width * done.length : Math.max(p.now, from + 1);
  // What is behind keeps a quarter of the room.
  const end = now + Math.min(p.left ?? 0, 3 * (now - from));
  // Kept results would flatten the curve of the items that run now.
  const all = (p.total ?? Math.max(p.filled, p.done + p.failed)) - p.kept;
  let count = Math.max(0, p.done - p.kept + p.failed - sum(done) - sum(failed));
  const points = [{at: from, ended: count}, ...done.map((more, i) =>
    ({at: Math.min(now, from + width * (i + 1)), ended: count += more + failed[i], failed: failed[i]}))];
  if (points.at(-1).at < now) points.push({at: now, ended: count});
  points.at(-1).ahead = count;
  for (let i = 1; i <= 20 && end > now; i++) {
    const later = (end - now) * i / 20;
    points.push({at: now + later, ahead: count + (all - count) * later / p.left});
  }
  const reading = ({at, ended, ahead, failed}) => clock(at) + ' · ' +
    (ended === undefined ? `about ${items(Math.round(ahead))}` : `${items(ended)} ended` + (failed ? ` · ${number(failed)} failed here` : ''));
  // The axis says whole seconds only, and a short Job needs some too.
  const x = end - from < 2000 ? [from - 1000, end + 1000] : [from, end];
  const tick = time => time % 1000 ? '' : clock(time, end - from);
  return {
    data: [point => point.at, point => point.ended ?? null, point => point.ahead ?? null, point => point.failed ? point.ended : null].map(of => points.map(of)),
    x, y: [0, Math.max(1, all)], tick, widest: clock(from, end - from), reading: i => reading(points[i]),
    marks: p.left ? [[now, 'now'], ...end === now + p.left ? [[end, 'done at ' + clock(end, p.left)]] : []] : [],
    summary: `${number(count)} of ${number(all)} items ended between ${clock(from)} and ${clock(now)}, ${sum(failed)} of them failed.`};
}

const durationsOptions = () => ({time: false, axis: {incrs: [1, 2, 3, 4, 6, 8, 12, 24]}, series: [
  {stroke: () => colour('text'), fill: () => colour('done'), width: 0, points: {show: false}, paths: uPlot.paths.bars({size: [1, 80], gap: 2, radius: 0.05})}]});

/** Spans grow by a factor, and each gets the same room: span i is from i to i + 1. */
function durationsView({count, median, p95, longest, spans}) {
  if (!count) return null;
  const bounds = [...spans.map(span => span.from), spans.at(-1).to];
  const most = Math.max(...spans.map(span => span.count));
  const place = value => {
    const i = Math.max(0, spans.findLastIndex(span => span.from <= value));
    return i + (value - bounds[i]) / (bounds[i + 1] - bounds[i]);
  };
  // A few spans stay slim columns, and one item is seen beside a million.
  const heights = Array.from({length: Math.max(6, spans.length)}, (_, i) => spans[i]?.count ? Math.max(spans[i].count, most / 70) : null);
  return {
    data: [heights.map((_, i) => i + 0.5), heights],
    x: [0, heights.length], y: [0, most], tick: i => i in bounds ? duration(bounds[i]) : '', widest: duration(bounds.at(-1)),
    reading: i => i in spans ? `${duration(bounds[i])} to ${duration(bounds[i + 1])} · ${items(spans[i].count)}` : '',
    marks: [[place(median), 'median ' + duration(median)], ...count >= 20 ? [[place(p95), '95th percentile ' + duration(p95)]] : []],
    summary: `Durations of ${items(count)}: median ${duration(median)}, 95th percentile ${duration(p95)}, longest ${duration(longest)}.`};
}
