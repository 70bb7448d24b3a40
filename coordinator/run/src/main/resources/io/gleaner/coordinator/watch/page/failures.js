'use strict';
// Shows what has failed: the causes, and pages of the items of a cause or of a search.

const PAGE_SIZE = 25; // PageServer.FAILURES_PER_PAGE
const SEARCH = 'search';

/** The lists that are open, by the first index of their cause or by SEARCH. Each has its start and the page that was last read. */
const lists = new Map();
/** The indexes of the items whose errors are unfolded. */
const unfolded = new Set();
let causeOrder = [];

/** Reads a page of failed items. The live page replaces this function, which uses the samples that a report has. */
let readFailures = async ({cause, search, from}) => {
  const matches = item => String(item.number) === search || `${item.item}\n${item.message}`.toLowerCase().includes(search.toLowerCase());
  const all = search ? Object.values(shown.samples).flatMap(page => page.items).filter(matches) : shown.samples[cause].items;
  return {total: all.length, from, items: all.slice(from, from + PAGE_SIZE)};
};

const searched = () => $('failure-search').value.trim();

function forgetFailures() {
  lists.clear();
  unfolded.clear();
  causeOrder = [];
  $('failure-search').value = '';
}

function showFailures() {
  const {failed, failures: {causes, counted, isFull}, samples} = shown;
  $('failures').hidden = failed === 0;
  const sampled = samples && sum(Object.values(samples).map(page => page.items.length));
  patch('counted', counted < failed
    ? `Counted ${number(counted)} of ${number(failed)} ${isFull ? 'items. There is no memory for more.' : 'so far…'}`
    : sampled < failed && `This report has the errors of ${number(sampled)} of the ${items(failed)}.`);
  if (searched()) {
    patch('groups', element('div', {id: 'found'}, ...itemList(SEARCH, {search: searched()})));
    return;
  }
  // The causes keep their places while somebody reads one of them.
  const ids = causes.map(cause => cause.first);
  causeOrder = ids.some(id => lists.has(String(id))) ? [...new Set([...causeOrder.filter(id => ids.includes(id)), ...ids])] : ids;
  patch('groups', ...causeOrder.map(id => causeRow(causes[ids.indexOf(id)])));
}

const canRetry = () => shown.actions.includes('retry');

/** Sets off the placeholders in a heading. */
const withPlaceholders = heading => heading.split(/(\{})/).map(part =>
  part === '{}' ? element('var', {title: 'This part differs from item to item.'}, part) : part);

function causeRow({first, heading, count, isRest}) {
  const key = String(first);
  const retry = canRetry() && button('retryCause', {index: first, heading}, {}, count === 1 ? 'Retry this item' : `Retry these ${number(count)}`);
  return element('details', {id: 'cause-' + key, className: 'cause', open: lists.has(key)},
    element('summary', {data: {click: 'foldCause', key}},
      element('b', {}, number(count) + ' ×'), element('span', {className: isRest ? 'rest' : 'message'}, ...withPlaceholders(heading))),
    ...lists.has(key) ? itemList(key, {cause: key}, retry) : []);
}

/** Returns the last page that was read of a list, and reads it again if it may have changed. */
function itemList(key, choice, retry) {
  const list = lists.get(key) ?? lists.set(key, {from: 0}).get(key);
  const wanted = JSON.stringify([choice, list.from, shown.failures.revision]);
  if (list.read !== wanted && !list.reading) readList(list, {...choice, from: list.from}, wanted);
  const {page, problem} = list;
  const note = text => element('span', {className: 'none'}, text);
  if (!page) return [element('div', {className: 'tools'}, retry, note(problem ?? 'Reading…'))];
  const turn = (label, from, disabled) => button('turnPage', {key, from}, {disabled}, label);
  const end = Math.min(page.total, page.from + PAGE_SIZE);
  return [
    element('div', {className: 'tools'}, retry, problem && note(problem),
      key === SEARCH && note(page.total ? `${items(page.total)} found` : 'No failed item has this text or number.'),
      page.total > PAGE_SIZE && element('nav', {ariaLabel: 'Pages'}, note(`${number(page.from + 1)}–${number(end)} of ${number(page.total)}`),
        turn('Previous', page.from - PAGE_SIZE, page.from === 0), turn('Next', end, end === page.total))),
    ...page.items.map(itemRow)];
}

async function readList(list, query, wanted) {
  list.reading = true;
  try {
    Object.assign(list, {page: await readFailures(query), problem: undefined});
  } catch (e) {
    list.problem = e.message;
    setTimeout(() => delete list.read, 1000);
  }
  Object.assign(list, {read: wanted, reading: false});
  if (shown) showFailures();
}

function itemRow({index, number: position, item, message, attempts, error, errorTail, hosts}) {
  const open = unfolded.has(index);
  const facts = `${attempts} attempt${attempts === 1 ? '' : 's'}${hosts.length ? ' on ' + hosts.join(', ') : ''}`;
  return element('details', {id: 'item-' + index, className: 'failed-item', open},
    element('summary', {data: {click: 'foldItem', index}},
      element('span', {className: 'none'}, '#' + position), element('b', {}, item), element('span', {className: 'message'}, message)),
    open && element('pre', {tabIndex: 0}, errorTail || error),
    open && element('div', {className: 'tools'},
      canRetry() && button('retryItem', {index}, {}, 'Retry'), openLog && button('log', {index}, {}, 'Open its log'),
      element('span', {className: 'none'}, errorTail && !message.includes(error) && !error.endsWith(message) ? `${facts}: ${error}` : facts)));
}

/** Folds or unfolds a row, unless the click has ended a selection of its text. */
function fold(event, change) {
  event.preventDefault();
  if (event.detail && !getSelection().isCollapsed && event.target.closest('summary').contains(getSelection().anchorNode)) return;
  change();
  showFailures();
}

clicks.foldCause = ({key}, event) => fold(event, () => lists.delete(key) || lists.set(key, {from: 0}));
clicks.foldItem = ({index}, event) => fold(event, () => unfolded.delete(Number(index)) || unfolded.add(Number(index)));
clicks.turnPage = ({key, from}) => {
  lists.get(key).from = Number(from);
  showFailures();
};
$('failure-search').addEventListener('input', () => {
  if (searched() && lists.has(SEARCH)) lists.get(SEARCH).from = 0;
  else lists.delete(SEARCH);
  showFailures();
});
