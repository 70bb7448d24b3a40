'use strict';
// Draws the picture of a Job. The live page and the report have this in common; all times are in milliseconds.

const sum = numbers => numbers.reduce((a, b) => a + b, 0);
const number = n => n.toLocaleString('en-US');
const items = n => number(n) + (n === 1 ? ' item' : ' items');
const two = n => String(n).padStart(2, '0');
const digits = n => n >= 100 ? number(Math.round(n)) : String(Number(n.toPrecision(2)));

function duration(ms) {
  if (ms < 1000) return Math.round(ms) + ' ms';
  const s = Math.round(ms / 1000);
  if (s < 60) return (ms < 9950 ? (ms / 1000).toFixed(1) : s) + ' s';
  if (s < 3600) return `${Math.floor(s / 60)} min ${two(s % 60)} s`;
  const min = Math.floor(s / 60);
  if (min < 1440) return `${Math.floor(min / 60)} h ${two(min % 60)} min`;
  return `${Math.floor(min / 1440)} d ${two(Math.floor(min / 60) % 24)} h`;
}

/** No forecast is better known than that. */
const about = ms => ms < 60e3 ? Math.ceil(ms / 1000) + ' s' : ms < 36e5 ? Math.round(ms / 60e3) + ' min' : duration(ms);

function clock(ms, span = 0) {
  const time = new Date(ms);
  const day = span > 72e6 || Math.abs(Date.now() - ms) > 72e6 ? {month: 'short', day: 'numeric'} : {};
  const second = span < 36e5 ? {second: '2-digit'} : {};
  return time.toLocaleString('en-GB', {...day, hour: '2-digit', minute: '2-digit', ...second});
}

function rate(perSecond) {
  if (perSecond >= 1) return digits(perSecond) + ' a second';
  return perSecond * 60 >= 1 ? digits(perSecond * 60) + ' a minute' : digits(perSecond * 3600) + ' an hour';
}

/**
 * Names the workers, given as a map from id to host. With several hosts, a worker is named after its host. Otherwise it
 * is "worker 2" where that tells the workers apart, or else its id.
 */
function workerNames(hosts) {
  const ids = [...hosts.keys()];
  if (new Set([...hosts.values()].filter(Boolean)).size > 1) {
    const counts = new Map();
    return new Map([...hosts].map(([id, host]) => {
      const count = (counts.get(host) || 0) + 1;
      counts.set(host, count);
      return [id, !host ? id || 'others' : count === 1 ? host : `${host} (${count})`];
    }));
  }
  const short = ids.map(id => 'worker ' + (/-(\d+)-[0-9a-f]{4}$/.exec(id) || [])[1]);
  const clear = new Set(short).size === ids.length && !short.includes('worker undefined');
  return new Map(ids.map((id, i) => [id, id === '' ? 'others' : clear ? short[i] : id]));
}

let names = new Map();
let shown = null;

function showTitle(title, status = '', prefix = '') {
  patch('job', title);
  patch('status', status);
  $('status').className = 'status ' + status;
  document.title = title === 'Gleaner' ? title : `${prefix}${title} – Gleaner`;
}

/** Shows a picture, as HtmlReport.json writes it. */
function show(picture) {
  shown = picture;
  names = workerNames(new Map([...picture.lanes.map(lane => [lane[0], lane[3]]), ...picture.workers.map(w => [w.id, w.host])]));
  showTitle(picture.job, picture.status, picture.total === null ? '' : `${share(picture)} % `);
  showNow(picture);
  showFailures();
  showParameters(picture);
  showWorkers(picture);
  showUsage(picture);
  showKept(picture);
  hideEmptyPlots(picture);
  $('picture').hidden = false;
  draw();
}

/** Hides the picture, and forgets what was opened or pointed at in it. */
function forgetPicture() {
  shown = null;
  $('picture').hidden = true;
  forgetFailures();
  place = {lane: 0, block: -1};
  patch('reading');
}

/** Returns the percentage of the items that are done. It is rounded down, so 100 means all of them. */
const share = ({total, done}) => total === 0 ? 100 : Math.floor(100 * done / total);

/** Draws the shares of the items that are done, have failed and are running. A single failure among millions stays visible. */
function bar({done, failed, running, of}) {
  const percent = count => of ? 100 * count / of : 0;
  const red = failed && of ? Math.max(0.6, percent(failed)) : 0;
  const green = Math.min(percent(done), 100 - red);
  const part = (kind, from, width) => shape('rect', {class: kind, x: from + '%', width: width + '%', height: '100%'});
  return shape('svg', {class: 'bar', 'aria-hidden': true},
    part('done', 0, green), part('failed', green, red), part('running', green + red, percent(running)));
}

function showNow(p) {
  const open = p.total === null ? null : p.total - p.done - p.failed;
  patch('headline', p.total === null
    ? `${number(p.done)} done of ${number(Math.max(p.filled, p.done + p.failed))} so far`
    : p.done === p.total ? (p.total === 0 ? 'There was nothing to do' : `All ${items(p.total)} done`) : `${number(p.done)} of ${items(p.total)} done`);
  patch('forecast', ...forecast(p, open));
  patch('standstill', p.standstill && p.standstill[0].toUpperCase() + p.standstill.slice(1));
  patch('bar', bar({...p, running: p.over ? 0 : p.running, of: p.total ?? p.filled}));
  const figures = [
    ['failed', number(p.failed), p.failed > 0 && 'bad'],
    !p.over && ['running', number(p.running)],
    !p.over && ['waiting', number(p.waiting)],
    p.kept > 0 && ['kept', number(p.kept)],
    ['tried again', number(p.retries)],
    p.perSecond && ['speed', rate(p.perSecond)],
    p.elapsed !== null && [p.over ? 'took' : 'elapsed', duration(p.elapsed)],
    p.endedAt > 0 && ['ended', clock(p.endedAt)],
  ].filter(Boolean);
  patch('figures', ...figures.map(([name, value, kind]) =>
    element('div', {className: kind || ''}, element('dt', {}, name), element('dd', {}, value))));
}

function showParameters({parameters}) {
  $('parameters').hidden = !parameters;
  patch('parameters-text', parameters);
}

function forecast(p, open) {
  const strong = text => element('strong', {textContent: text});
  const slow = p.workers.flatMap(w => w.items).filter(item => item.slow).length;
  if (p.reason) return [p.reason.replace(/\.$/, '')];
  if (p.over && p.kept > 0 && p.kept === p.total) return ['Nothing had to run'];
  if (p.over) return [p.elapsed === null ? 'The Job has ended' : `${p.kept ? number(p.done - p.kept) + ' of them ' : ''}in ${duration(p.elapsed)}`];
  if (p.status === 'Suspended') return ['Suspended: nothing runs until it is resumed'];
  if (p.status === 'Finishing') return [`Will be suspended when ${items(p.running)} ${p.running === 1 ? 'has' : 'have'} finished`];
  if (p.status === 'Stopping') return ['Stopping: no more items start'];
  if (p.status === 'Stopped' || p.status === 'Interrupted') return ['Not running: the same command continues with the rest'];
  if (p.status === 'Disconnected') return ['This is the last known state'];
  if (p.paused) return [`Paused for ${about(p.paused)} by an --on-exit rule`];
  if (p.left !== null) return ['about ', strong(about(p.left)), ' left, done at ', strong(clock(p.now + p.left, p.left))];
  if (slow && open !== null && open <= slow) return [`Waiting for ${items(slow)} that run${slow === 1 ? 's' : ''} unusually long`];
  if (p.running) return ['No time estimate yet'];
  if (p.workers.length) return ['No item is running'];
  if (p.submitted && !p.standstill) return ['Waiting for a worker to take it up'];
  return [p.done - p.kept + p.failed + p.retries > 0 ? 'Its workers have left' : 'No worker has started yet'];
}

/** An item that was done before an update has a negative index, and no number. */
const itemNumber = index => index < 0 ? 'an earlier item' : 'item ' + (index + 1);
const itemName = (index, count, name) => count > 1 ? `items ${index + 1} to ${index + count}` : name || itemNumber(index);

/** Opens an item's log. Only the live page sets this, because a report has no logs. */
let openLog = null;

/** Returns a button that opens an item's log, or in a report only its text. */
const logLink = (index, text) => openLog ? button('log', {index}, {className: 'link', title: `Open the log of ${itemNumber(index)}`}, text) : text;

function runningItem(item) {
  const name = itemName(item.index, item.count, item.name);
  return [
    item.count > 1 ? name : logLink(item.index, name),
    item.backup ? ', backup' : item.attempt > 1 ? `, attempt ${item.attempt}` : '',
    item.lastLine ? element('div', {className: 'last', textContent: item.lastLine, title: item.lastLine}) : ''];
}

function showWorkers({workers, over}) {
  $('crew').hidden = over || !workers.length;
  const rows = workers.flatMap(worker => (worker.items.length ? worker.items : [null]).map((item, i) => ({worker, item, first: i === 0})));
  patch('workers', ...rows.map(({worker, item, first}) => element('tr',
    {id: `worker-${worker.id}-${item?.index}`, className: worker.silent ? 'silent' : item && item.slow ? 'slow' : ''},
    element('td', {title: `${worker.id} on ${worker.host}, process ${worker.pid}`}, first && names.get(worker.id)),
    element('td', {className: 'item'}, ...item ? runningItem(item) : [worker.silent ? 'not responding' : worker.state]),
    element('td', {}, item && duration(item.millis)),
    element('td', {}, item && item.times >= 1.5 && digits(item.times) + ' × median'))));
}

const memory = bytes => bytes < 2 ** 30 ? digits(bytes / 2 ** 20) + ' MiB' : (bytes / 2 ** 30).toFixed(1) + ' GiB';

/** Shows the items that used the most memory. A figure that was not measured is -1. */
function showUsage({usage}) {
  $('usage').hidden = usage.measured === 0;
  patch('usage-total', [
    usage.cpuMillis > 0 && `${items(usage.measured)} used ${duration(usage.cpuMillis)} of CPU time.`,
    usage.recovered > 0 && `${items(usage.recovered)} ran out of memory and succeeded with more.`,
    usage.failed > 0 && `${items(usage.failed)} failed for lack of memory.`,
    usage.largest.length < usage.measured && `These ${usage.largest.length} used the most memory.`,
  ].filter(Boolean).join(' '));
  patch('largest', ...usage.largest.map(item => element('tr', {},
    element('td', {textContent: itemName(item.index, 1, item.name), title: item.name}),
    element('td', {textContent: item.peakMemoryBytes < 0 ? 'not measured' : memory(item.peakMemoryBytes)}),
    element('td', {textContent: item.cpuMillis < 0 ? 'not measured' : duration(item.cpuMillis)}),
    element('td', {textContent: duration(item.durationMillis)}))));
}

/** Lists the items whose results come from earlier versions of the list. The timeline leaves them out. */
function showKept({kept, keptItems}) {
  $('kept').hidden = kept === 0;
  patch('kept-total', `${items(kept)} did not have to run again.` + (keptItems.length < kept ? ` These are the first ${keptItems.length}.` : ''));
  patch('kept-items', ...keptItems.map(item => element('tr', {},
    element('td', {}, logLink(item.index, itemName(item.index, 1, item.name))),
    element('td', {textContent: clock(item.endedAt)}),
    element('td', {textContent: duration(item.durationMillis)}))));
}

/** Timings come from the results, so there are none if nothing ran, or if the results are not collected on this machine. */
function hideEmptyPlots({course, durations, lanes}) {
  $('course').closest('section').hidden = !course.done.length;
  $('durations').closest('section').hidden = !durations.count;
  $('lanes').closest('section').hidden = !lanes.some(([, blocks]) => blocks.length);
}

/** What depends on the width of the page and on its colours. */
function draw() {
  if (shown === null || $('picture').hidden) return;
  plot('course', courseOptions, courseView(shown));
  plot('durations', durationsOptions, durationsView(shown.durations));
  if (!$('lanes').closest('section').hidden) drawLanes($('lanes'), shown);
}

const WRONG = ['failed', 'lost', 'retried', 'outrun'];
const SAID = {failed: 'failed for good', lost: 'worker lost, taken over', retried: 'failed, tried again', outrun: 'finished first by a backup attempt'};

/** A block as it is sent: the last fields only where they say something. */
function block([from, length, index, done = 1, busy = length, retried = 0, failed = 0, lost = 0, outrun = 0, running = 0]) {
  return {from, to: from + length, index, done, busy, retried, failed, lost, outrun, running};
}

let drawn = null;

/** Leaves out the middle of a text that is too wide, because names tend to differ at their ends. */
function fitted(pen, text, width) {
  const letters = [...text];
  for (let keep = letters.length - 1; keep > 1 && pen.measureText(text).width > width; keep--) {
    text = letters.slice(0, Math.floor(keep / 2)).join('') + '…' + letters.slice(-Math.ceil(keep / 2)).join('');
  }
  return text;
}

function drawLanes(canvas, p) {
  const lanes = p.lanes.map(([worker, blocks, labels]) => ({worker, blocks: blocks.map((fields, i) => ({...block(fields), name: labels[i]}))}));
  const slow = new Set(p.workers.flatMap(w => w.items).filter(item => item.slow).map(item => item.index));
  const {count, median, p95} = p.durations;
  const long = b => b.running ? slow.has(b.index) : b.done === 1 && count >= 5 && b.busy > Math.max(3 * median, p95, 100);
  const row = lanes.length <= 16 ? 24 : lanes.length <= 40 ? 14 : lanes.length <= 120 ? 7 : 4;
  const width = canvas.parentElement.clientWidth;
  const height = Math.max(1, lanes.length) * row + 20;
  const scale = window.devicePixelRatio || 1;
  canvas.width = width * scale;
  canvas.height = height * scale;
  canvas.style.height = height + 'px';
  const pen = canvas.getContext('2d');
  pen.scale(scale, scale);
  const colours = Object.fromEntries(['done', 'running', 'slow', 'rest', 'text', 'quiet', ...WRONG].map(name => [name, colour(name)]));
  const end = Math.max(p.lanesFrom + 1, ...lanes.map(lane => lane.blocks.length ? p.lanesFrom + lane.blocks[lane.blocks.length - 1].to : 0));
  pen.font = font();
  const left = Math.min(width / 4, 14 + Math.max(40, ...[...names.values()].map(name => pen.measureText(name).width)));
  const x = time => left + (width - left - 2) * time / (end - p.lanesFrom);
  lanes.forEach((lane, i) => {
    const top = i * row;
    const high = row - (row > 10 ? 4 : 1);
    pen.globalAlpha = 0.5;
    pen.fillStyle = colours.rest;
    pen.fillRect(left, top, width - left, high);
    if (row > 10 || i % Math.ceil(14 / row) === 0) {
      pen.globalAlpha = 1;
      pen.fillStyle = colours.quiet;
      if (row > 10 && (i === 0 || lanes[i - 1].worker !== lane.worker)) pen.fillText(fitted(pen, names.get(lane.worker), left - 8), 0, top + high / 2 + 4);
    }
    for (const b of lane.blocks) {
      const from = x(b.from);
      const wide = Math.max(1.2, x(b.to) - from - (row > 10 ? 1 : 0));
      const wrong = WRONG.find(kind => b[kind]);
      const whole = wrong && b.done === 0;
      pen.globalAlpha = b.done > 1 && !b.running ? 0.35 + 0.65 * Math.min(1, b.busy / Math.max(1, b.to - b.from)) : 1;
      pen.fillStyle = whole ? colours[wrong] : colours[long(b) ? 'slow' : b.running ? 'running' : 'done'];
      pen.fillRect(from, top, wide, high);
      if (wrong) {
        // Seen however short it was, and among however many.
        pen.globalAlpha = 1;
        pen.fillStyle = colours[wrong];
        pen.fillRect(from, top, Math.max(3, whole ? wide : 0), whole ? high : Math.max(3, high * 0.45));
      }
    }
  });
  pen.globalAlpha = 1;
  pen.fillStyle = colours.quiet;
  const span = end - p.lanesFrom;
  const ticks = Math.max(1, Math.floor((width - left) / 170));
  for (let i = 0; i <= ticks; i++) {
    pen.textAlign = i === 0 ? 'left' : i === ticks ? 'right' : 'center';
    pen.fillText(clock(p.lanesFrom + span * i / ticks, span), left + (width - left) * i / ticks, height - 4);
  }
  const wrong = WRONG.map(kind => [sum(lanes.flatMap(lane => lane.blocks.map(b => b[kind]))), SAID[kind]]).filter(([count]) => count);
  canvas.setAttribute('aria-label', `Timeline of ${names.size} ${names.size === 1 ? 'worker' : 'workers'}. ` + (wrong.map(([count, what]) => `${count} ${what}`).join(', ') || 'Nothing went wrong') + '.');
  drawn = {lanes, row, x, from: p.lanesFrom};
}

function read(lane, i) {
  const b = lane.blocks[i];
  const many = b.done + b.retried + b.failed + b.lost + b.outrun > 1 && !b.running;
  const wrong = WRONG.filter(kind => b[kind]).map(kind => (many ? b[kind] + ' ' : '') + SAID[kind]);
  $('reading').textContent = [
    names.get(lane.worker), b.running ? itemName(b.index, b.done, b.name) : many ? items(b.done + b.failed) + (wrong.length ? ', last ' + itemName(b.index, 1, b.name) : '') : itemName(b.index, 1, b.name),
    `${clock(drawn.from + b.from)}, ${duration(b.to - b.from)}`, b.running ? 'running' : wrong.join(', ') || 'done', openLog && 'click or press Enter for its log'].filter(Boolean).join(' · ');
}

let place = {lane: 0, block: -1};

function pointAt(event) {
  const lane = drawn && Math.floor(event.offsetY / drawn.row);
  if (!drawn || !drawn.lanes[lane]) return;
  const {blocks} = drawn.lanes[lane];
  const near = blocks.map(b => Math.max(drawn.x(b.from) - event.offsetX, event.offsetX - drawn.x(b.to), 0));
  const block = near.indexOf(Math.min(...near));
  if (near[block] < 6) {
    place = {lane, block};
    read(drawn.lanes[lane], block);
    if (event.type === 'click' && openLog) openLog(blocks[block].index);
  }
}

function move(event) {
  const chosen = event.key === 'Enter' && openLog && drawn?.lanes[place.lane]?.blocks[place.block];
  if (chosen) {
    event.preventDefault();
    openLog(chosen.index);
  }
  const steps = {ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0]}[event.key];
  if (!steps || !drawn || !drawn.lanes.length) return;
  event.preventDefault();
  const lane = Math.min(Math.max(0, place.lane + steps[0]), drawn.lanes.length - 1);
  const {blocks} = drawn.lanes[lane];
  place = {lane, block: Math.min(Math.max(0, place.block + steps[1]), blocks.length - 1)};
  if (blocks.length) read(drawn.lanes[lane], place.block);
}

$('lanes').addEventListener('pointermove', pointAt);
$('lanes').addEventListener('pointerdown', pointAt);
$('lanes').addEventListener('click', pointAt);
$('lanes').addEventListener('keydown', move);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
// A canvas keeps the colours that it was drawn in, and paper is white.
for (const type of ['beforeprint', 'afterprint']) {
  addEventListener(type, () => {
    document.documentElement.classList.toggle('paper', type === 'beforeprint');
    draw();
  });
}
let width = 0;
new ResizeObserver(() => {
  // Not for a change of the height, which drawing itself brings about.
  if (width !== document.body.clientWidth) {
    width = document.body.clientWidth;
    draw();
  }
}).observe(document.body);

const embedded = $('data');
if (embedded) {
  show(JSON.parse(embedded.textContent));
  patch('brand', 'Report of ' + new Date(shown.now).toLocaleString('en-GB', {dateStyle: 'long', timeStyle: 'short'}));
}
