'use strict';
// Keeps the picture up to date, and does what its buttons say. The link's last part is the key: no other site has it, nor sends it.

const KEY = 'gleaner-key';
function takeKey() {
  if (!/^#key=/.test(location.hash)) return;
  localStorage.setItem(KEY, location.hash.slice(5));
  history.replaceState(null, '', '#');
}
takeKey();
const client = crypto.getRandomValues(new Uint32Array(1))[0].toString(36);
let failedVersion = '';
let seen = 0;
let timer;
let turns = 0;
/** The location of what the page shows. The address may already name another one. */
let shownAt = '';
/** What the last button has done, which stays on the page long enough to be read. */
let outcome = {sentence: '', until: 0};

async function ask(path, options = {}) {
  const answer = await fetch(path, {
    ...options, cache: 'no-store', signal: AbortSignal.timeout(8000), headers: {Authorization: 'Bearer ' + localStorage.getItem(KEY)}});
  const body = await answer.json();
  if (!answer.ok) throw Object.assign(new Error(body.error), {status: answer.status});
  return body;
}

const say = sentence => { if ($('notice').textContent !== sentence) $('notice').textContent = sentence; };

async function look() {
  clearTimeout(timer);
  const turn = ++turns;
  // The location of a filtered list is a question mark and the filter's text.
  const filter = location.hash.startsWith('#?') ? new URLSearchParams(location.hash.slice(2)).get('name') ?? '' : '';
  const at = location.hash.startsWith('#?') ? '?' + filter : location.hash.slice(1);
  let pause = document.hidden ? 5000 : 1000;
  try {
    const answer = await ask(`api/look?${new URLSearchParams({at, client, failed: failedVersion})}`);
    if (turn !== turns) return;
    shownAt = at;
    $('search').hidden = !answer.hasFilter;
    if (answer.sections) {
      if ($('filter').value !== filter) $('filter').value = filter;
      showList(answer);
    } else if (answer.job) {
      failedVersion = answer.failures.version;
      $('objects').hidden = true;
      show(answer);
      showActions(answer);
    } else {
      showText(answer);
    }
    seen = Date.now();
    $('actions').inert = false;
    say(answer.last ? 'This run has ended, and this is its final state.' : answer.problem || (Date.now() < outcome.until ? outcome.sentence : ''));
  } catch (e) {
    if (turn !== turns) return;
    pause = 2000;
    if (e.status && at !== shownAt) showNothing();
    if (e.status === 401) {
      say('Open the link that gleaner has printed: it ends with the key to this page.');
    } else if (e.status) {
      $('actions').inert = true;
      say(e.message);
    } else if (!shown || !shown.last) {
      $('actions').inert = true;
      if (shown && !shown.over && !$('picture').hidden) show({...shown, status: shown.status.startsWith('Stop') ? 'Stopped' : 'Disconnected'});
      say(seen ? `No answer since ${clock(seen)}: Gleaner has ended, or cannot be reached; trying again.` : 'No answer yet; trying again.');
    }
  }
  timer = setTimeout(look, pause);
}

const LABELS = {
  finish: () => 'Finish running items, then suspend', suspend: p => p.running === undefined ? 'Suspend' : `Suspend now (interrupts ${number(p.running)})`,
  resume: () => 'Resume', retry: p => p.failed ? `Retry ${number(p.failed)} failed` : 'Reopen', scale: () => 'Scale…', stop: () => 'Stop…', delete: () => 'Delete…'};
const interrupted = () => shown.running ? `This interrupts ${items(shown.running)}, which will have to start again. ` : '';
const QUESTIONS = {
  suspend: name => !$('picture').hidden && shown.running > 0 && [`Suspend ${name} now? ${interrupted()}`, 'Suspend now'],
  stop: name => [`Stop ${name}? ${interrupted()}What is done is kept, and the same command continues with the rest.`, 'Stop'],
  delete: name => [`Delete ${name}, with its items, results and logs?`, 'Delete'],
  scale: name => [`How many workers may work on ${name}?`, 'Scale']};

/** Buttons are replaced only when the actions change, because one of them may have the focus. */
function showActions({job, actions, failed, running}) {
  if ($('actions').dataset.key !== actions.join() + job) {
    $('actions').dataset.key = actions.join() + job;
    $('actions').replaceChildren(...actions.map(action =>
      element('button', {type: 'button', id: 'do-' + action, className: ['stop', 'delete'].includes(action) ? 'danger' : '', onclick: () => act(action, job)})));
  }
  for (const action of actions) {
    const label = LABELS[action]({failed, running});
    if ($('do-' + action).textContent !== label) $('do-' + action).textContent = label;
  }
}

async function act(action, job) {
  const body = {action, at: shownAt};
  const asked = QUESTIONS[action] && QUESTIONS[action](job);
  if (asked) {
    const [question, yes] = asked;
    $('question').textContent = question;
    $('yes').textContent = yes;
    $('answer').hidden = action !== 'scale';
    // A field that is not shown must not be asked for.
    $('count').disabled = action !== 'scale';
    $('count').value = shown ? shown.workers.length : '';
    $('ask').returnValue = '';
    $('ask').showModal();
    await new Promise(closed => $('ask').addEventListener('close', closed, {once: true}));
    if ($('ask').returnValue !== 'yes') return;
    if (action === 'scale') body.count = Number($('count').value);
  }
  try {
    const {said, gone} = await ask('api/act', {method: 'POST', body: JSON.stringify(body)});
    if (gone) location.hash = '';
    await look();
    sayOutcome(said);
  } catch (e) {
    sayOutcome(e.message);
  }
}

function sayOutcome(sentence) {
  outcome = {sentence, until: Date.now() + 2000 + 60 * sentence.length};
  if (sentence) say(sentence);
}

function showOnlyTitle(title) {
  $('picture').hidden = true;
  $('job').textContent = title;
  $('status').textContent = '';
  $('status').className = '';
  $('actions').replaceChildren();
  $('actions').dataset.key = '';
  document.title = 'Gleaner';
}

/** Removes the previous view, which could be mistaken for the one that cannot be read. */
function showNothing() {
  showOnlyTitle('…');
  $('search').hidden = true;
  $('objects').hidden = true;
}

/** Shows all Jobs on the servers, or all that was applied. */
function showList({title, sections, whenEmpty}) {
  const row = cells => element('tr', {}, ...cells);
  const cell = content => element('td', {}, content);
  showOnlyTitle(title);
  $('objects').hidden = false;
  const key = JSON.stringify([sections, whenEmpty]);
  // Replacing a link would swallow a click on it, and take the focus away.
  if ($('objects').dataset.key === key || $('objects').querySelector('a:active')) return;
  $('objects').dataset.key = key;
  const focused = $('objects').querySelector('a:focus')?.hash;
  $('objects').replaceChildren(...sections.map(({heading, columns, rows, omitted}) =>
    element('section', {className: 'card'}, element('h2', {textContent: heading}), element('table', {},
      element('thead', {}, row(['NAME', ...columns].map(name => element('th', {scope: 'col', textContent: name[0] + name.slice(1).toLowerCase()})))),
      element('tbody', {}, ...rows.map(object => row([cell(element('a', {href: '#' + object.at, textContent: object.name})), ...object.cells.map(text => cell(text === '<none>' ? '–' : text))])))),
    omitted ? element('p', {className: 'none', textContent: `and ${number(omitted)} more, which the filter finds`}) : '')),
  ...sections.length ? [] : [element('p', {className: 'card none', textContent: whenEmpty})]);
  [...$('objects').querySelectorAll('a')].find(link => link.hash === focused)?.focus({preventScroll: true});
}

/** An object that has no items, as gleaner describe shows it. */
function showText(answer) {
  $('picture').hidden = true;
  $('objects').hidden = false;
  $('objects').dataset.key = '';
  $('job').textContent = answer.name;
  $('status').textContent = answer.status;
  $('status').className = 'status ' + answer.status;
  document.title = answer.name + ' – Gleaner';
  const there = $('objects').querySelector('pre');
  if (there) there.textContent = answer.text;
  else $('objects').replaceChildren(element('section', {className: 'card'}, element('pre', {textContent: answer.text, tabIndex: 0})));
  showActions({job: answer.name, actions: answer.actions});
}

let logTurns = 0;

/** Shows an item's log, and follows it until the dialog is closed. */
async function followLog(index) {
  const turn = ++logTurns;
  const text = $('log-text');
  const current = () => turn === logTurns && $('log').open;
  $('log-title').textContent = `Log of ${itemNumber(index)}`;
  text.textContent = $('log-problem').textContent = '';
  $('log').showModal();
  while (current()) {
    try {
      const {lines} = await ask(`api/log?${new URLSearchParams({at: shownAt, item: index < 0 ? index : index + 1})}`);
      const atEnd = text.scrollHeight - text.scrollTop - text.clientHeight < 30;
      const all = lines.join('\n');
      if (!current()) return;
      if (text.textContent !== all) text.textContent = all;
      if (atEnd) text.scrollTop = text.scrollHeight;
      $('log-problem').textContent = '';
    } catch (e) {
      if (current()) $('log-problem').textContent = e.status ? e.message : 'Gleaner does not answer. If the run has ended, use gleaner logs.';
    }
    await new Promise(resolve => setTimeout(resolve, 1000));
  }
}

openLog = followLog;
$('reading').textContent = 'Point at a block, or use the arrow keys, to see what it is. Click it, or press Enter, to open its log.';
$('no').addEventListener('click', () => $('ask').close());
$('filter').addEventListener('input', () => {
  history.replaceState(null, '', $('filter').value ? '#?' + new URLSearchParams({name: $('filter').value}) : '#');
  look();
});
addEventListener('hashchange', () => {
  takeKey();
  failedVersion = '';
  outcome.until = 0;
  look();
});
document.addEventListener('visibilitychange', () => document.hidden || look());
look();
