'use strict';
// Keeps the page up to date, moves between its views, and does what its buttons say.

/** Several pages may share a host behind a proxy, so each path has its own key. */
const KEY = 'gleaner-key' + location.pathname.slice(1);
const LIST = 'gleaner-list' + location.pathname;
const client = crypto.getRandomValues(new Uint32Array(1))[0].toString(36);
let seen = 0;
let timer;
let turns = 0;
/** The location of what the page shows, or null before the first answer. The address may already name another one. */
let shownAt = null;
/** What the last answer has offered. */
let offered = {actions: []};
/** Where the list was scrolled to when it was left, and for which location. */
let left = null;

const isList = at => at === '' || at.startsWith('?');
/** A link's key stays in the address until it has been accepted, so a wrong one never replaces the stored key of other tabs. */
const keyInLink = () => /^#key=(.*)/.exec(location.hash)?.[1];

/** Returns the location that the address names. That of a filtered list is a question mark and the filter's text. */
function wantedAt() {
  if (location.hash.startsWith('#?')) return '?' + (new URLSearchParams(location.hash.slice(2)).get('name') ?? '');
  return keyInLink() === undefined ? location.hash.slice(1) : '';
}

/** Makes a request. An error has a sentence for the user, and a status if it is Gleaner that has refused. */
async function ask(path, options = {}) {
  const key = keyInLink();
  let answer, body;
  try {
    // A relative address would include a user and a password from the page's own, which fetch refuses.
    answer = await fetch(new URL(path, location.origin + location.pathname), {
      ...options, cache: 'no-store', signal: AbortSignal.timeout(8000), headers: {'Gleaner-Key': key ?? localStorage.getItem(KEY) ?? ''}});
    body = await answer.json();
  } catch {
    throw new Error([401, 403].includes(answer?.status) ? 'The proxy has refused the login. Reload the page.' : 'Gleaner has ended, or cannot be reached.');
  }
  if (answer.status !== 401 && key !== undefined && key === keyInLink()) {
    localStorage.setItem(KEY, key);
    history.replaceState(null, '', '#');
  }
  if (!answer.ok) throw Object.assign(new Error(body.error), {status: answer.status});
  return body;
}

async function look() {
  clearTimeout(timer);
  const turn = ++turns;
  const at = wantedAt();
  const outcome = await ask(`api/look?${new URLSearchParams({at, client})}`).then(answer => ({answer}), error => ({error}));
  if (turn !== turns) return;
  timer = setTimeout(look, document.hidden ? 5000 : outcome.error ? 2000 : 1000);
  const hasMoved = at !== shownAt && !(shownAt !== null && isList(at) && isList(shownAt));
  if (hasMoved) leaveView(at);
  shownAt = at;
  showWayBack(at);
  if (outcome.error) showProblem(outcome.error);
  else showAnswer(outcome.answer);
  if (hasMoved) restorePosition(at);
}

/** Removes the view with all that was opened in it, so that nothing is mistaken for a part of the next one. */
function leaveView(next) {
  if (shownAt !== null && isList(shownAt)) left = {top: scrollY, at: next};
  showNothing(isList(next) ? '' : next);
  sayOutcome('');
}

function showNothing(title) {
  document.querySelectorAll('dialog[open]').forEach(dialog => dialog.close());
  forgetPicture();
  showTitle(title || 'Gleaner');
  showActions({actions: []});
  $('search').hidden = $('objects').hidden = true;
}

function showWayBack(at) {
  if (isList(at) && keyInLink() === undefined) sessionStorage.setItem(LIST, location.hash);
  $('home').href = sessionStorage.getItem(LIST) || '#';
  $('home').hidden = isList(at);
  $('brand').hidden = !isList(at);
}

function restorePosition(at) {
  const isBack = isList(at) && left;
  scrollTo(0, isBack ? left.top : 0);
  if (isBack) $('row-' + left.at)?.querySelector('a').focus({preventScroll: true});
}

function showAnswer(answer) {
  seen = Date.now();
  $('search').hidden = !answer.sections;
  $('objects').hidden = Boolean(answer.job);
  if (!answer.job) forgetPicture();
  if (answer.sections && $('filter').value !== shownAt.slice(1)) $('filter').value = shownAt.slice(1);
  (answer.job ? show : answer.sections ? showAllJobs : answer.tables ? showObjects : showText)(answer);
  showActions({actions: [], ...answer});
  document.body.classList.remove('stale');
  $('actions').inert = false;
  patch('notice', answer.last ? 'This run has ended, and this is its final state.' : answer.problem);
}

function showProblem({status, message}) {
  if (status === 401) {
    showNothing('');
    const isWrong = keyInLink() ?? localStorage.getItem(KEY);
    patch('notice', `${isWrong ? 'This key is wrong. ' : ''}Open the link that gleaner has printed: it ends with the key to this page.`);
  } else if (status === 404) {
    showNothing(isList(shownAt) ? '' : shownAt);
    patch('notice', message);
  } else if (!shown?.last) {
    // The forecast and the advice are no longer known to be true.
    if (shown && !shown.over) show({...shown, standstill: '', left: null, status: !status && shown.status.startsWith('Stop') ? 'Stopped' : 'Disconnected'});
    document.body.classList.add('stale');
    $('actions').inert = true;
    patch('notice', status ? message : `No answer ${seen ? 'since ' + clock(seen) : 'yet'}. ${message} Trying again.`);
  }
}

const LABELS = {
  finish: () => 'Finish running items, then suspend',
  suspend: ({running, workers}) => workers?.length ? `Suspend now (interrupts ${number(running)})` : 'Suspend',
  resume: () => 'Resume',
  retry: ({failed}) => failed ? `Retry ${number(failed)} failed` : 'Reopen',
  scale: () => 'Scale…',
  stop: () => 'Stop…',
  cancel: () => 'Cancel Job…',
  delete: () => 'Delete…'};
const interrupted = () => offered.running ? `This interrupts ${items(offered.running)}, which will have to start again. ` : '';
/** Each function returns the question and the label of its confirming button, or false if the action needs no question now. */
const QUESTIONS = {
  suspend: name => offered.running > 0 && [`Suspend ${name} now? ${interrupted()}`, 'Suspend now'],
  stop: name => [`Stop ${name}? ${interrupted()}What is done is kept, and the same command continues with the rest.`, 'Stop'],
  cancel: name => [`Cancel ${name}? ${interrupted()}The Job ends as failed. What is done is kept, and a retry reopens it.`, 'Cancel the Job'],
  delete: name => [`Delete ${name}, with its items, results and logs?`, 'Delete'],
  scale: name => [`How many workers may work on ${name}?`, 'Scale']};

function showActions(answer) {
  offered = answer;
  // Without workers, finishing the running items would be the same as suspending.
  const actions = answer.actions.filter(action => action !== 'finish' || answer.workers.length);
  patch('actions', ...actions.map(action =>
    button('act', {action}, {id: 'do-' + action, className: ['stop', 'cancel', 'delete'].includes(action) ? 'danger' : ''}, LABELS[action](answer))));
}

async function confirmed([question, yes], asksForCount) {
  patch('question', question);
  patch('yes', yes);
  $('answer').hidden = !asksForCount;
  // A field that is not shown must not be required.
  $('count').disabled = !asksForCount;
  $('count').value = shown ? shown.workers.length : '';
  $('ask').returnValue = '';
  $('ask').showModal();
  await new Promise(closed => $('ask').addEventListener('close', closed, {once: true}));
  return $('ask').returnValue === 'yes';
}

async function act(request) {
  const at = shownAt;
  const question = QUESTIONS[request.action]?.(offered.job ?? offered.name);
  if (question && !await confirmed(question, request.action === 'scale')) return;
  const count = request.action === 'scale' ? Number($('count').value) : undefined;
  try {
    const {said, gone} = await ask('api/act', {method: 'POST', body: JSON.stringify({...request, at, count})});
    if (gone) location.hash = '';
    await look();
    sayOutcome(said);
  } catch (e) {
    sayOutcome(e.status ? e.message : `${e.message} The action may not have been carried out, so check the Job's state before you repeat it.`);
  }
}

let outcomeTimer;

/** Shows what a button has done, for long enough to be read. */
function sayOutcome(sentence) {
  patch('outcome', sentence && sentence[0].toUpperCase() + sentence.slice(1));
  clearTimeout(outcomeTimer);
  outcomeTimer = setTimeout(() => patch('outcome'), 4000 + 60 * sentence.length);
}

let logTurns = 0;

/** Shows an item's log, and follows it until the dialog is closed. */
async function followLog(index) {
  const turn = ++logTurns;
  const text = $('log-text');
  const current = () => turn === logTurns && $('log').open;
  patch('log-title', `Log of ${itemNumber(index)}`);
  patch('log-text');
  patch('log-problem');
  $('log').showModal();
  while (current()) {
    try {
      const {lines} = await ask(`api/log?${new URLSearchParams({at: shownAt, item: index < 0 ? index : index + 1})}`);
      if (!current()) return;
      const atEnd = text.scrollHeight - text.scrollTop - text.clientHeight < 30;
      // With a node for each line, a new line leaves the selection in the earlier ones alone.
      patch('log-text', ...lines.map(line => line + '\n'));
      if (atEnd) text.scrollTop = text.scrollHeight;
      patch('log-problem');
    } catch (e) {
      if (current()) patch('log-problem', e.status ? e.message : `${e.message} If the run has ended, use gleaner logs.`);
    }
    await new Promise(resolve => setTimeout(resolve, 1000));
  }
}

openLog = followLog;
readFailures = query => ask(`api/failures?${new URLSearchParams({at: shownAt, ...query})}`);
clicks.log = ({index}) => followLog(Number(index));
clicks.act = ({action}) => act({action});
clicks.retryCause = ({index, heading}) => act({action: 'retry-cause', index: Number(index), heading});
clicks.retryItem = ({index}) => act({action: 'retry-item', index: Number(index)});
$('no').addEventListener('click', () => $('ask').close());
$('filter').addEventListener('input', () => {
  history.replaceState(null, '', $('filter').value ? '#?' + new URLSearchParams({name: $('filter').value}) : '#');
  look();
});
history.scrollRestoration = 'manual';
// The browser would scroll to the top for the address "#", or to an element whose id is a Job's name.
document.addEventListener('click', event => {
  const link = event.target.closest('a[href^="#"]');
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  history.pushState(null, '', link.href);
  look();
});
addEventListener('hashchange', look);
document.addEventListener('visibilitychange', () => document.hidden || look());
look();
