'use strict';
// Shows the views that are not a Job's picture: the list of all Jobs, and the applied objects.

const emptyCard = sentence => element('p', {className: 'card none'}, sentence);

/** Words a time so that it changes at most once a minute. */
function ago(ms) {
  const minutes = Math.floor(ms / 60e3);
  if (minutes < 60) return minutes < 1 ? 'just now' : minutes + ' min ago';
  return minutes < 2880 ? Math.floor(minutes / 60) + ' h ago' : Math.floor(minutes / 1440) + ' days ago';
}

function showAllJobs({sections, whenEmpty, now}) {
  showTitle('All Jobs');
  patch('objects', !sections.length && emptyCard(whenEmpty), ...sections.map(({heading, count, rows}) =>
    element('section', {id: 'section-' + heading.replaceAll(' ', '-'), className: 'card'},
      element('h2', {}, `${heading} (${number(count)})`),
      element('ul', {className: 'jobs'}, ...rows.map(job => jobRow(job, now))),
      count > rows.length && element('p', {className: 'none'}, `The filter finds the other ${number(count - rows.length)}.`))));
}

function jobRow({name, status, reason, needsAttention, done, failed, total, perSecond, createdAt, endedAt}, now) {
  const [event, time] = endedAt ? ['ended', endedAt] : ['created', createdAt];
  const counts = total < 0 ? `${number(done)} done so far` : `${number(done)} of ${number(total)} done (${share({done, total})} %)`;
  return element('li', {id: 'row-' + name},
    element('a', {href: '#' + name}, name),
    element('span', {className: 'status ' + status}, status),
    element('span', {className: 'reason' + (needsAttention && reason ? ' alarm' : '')}, reason || (perSecond > 0 && 'Speed: ' + rate(perSecond))),
    bar({done, failed, running: 0, of: Math.max(0, total)}),
    element('span', {className: 'counts'}, element('span', {}, counts), failed > 0 && element('b', {}, `${number(failed)} failed`)),
    element('time', {title: time ? new Date(time).toLocaleString('en-GB') : ''}, time > 0 && `${event} ${ago(now - time)}`));
}

function showObjects({title, tables, whenEmpty}) {
  showTitle(title);
  const heading = name => element('th', {scope: 'col'}, name[0] + name.slice(1).toLowerCase());
  const row = ({name, at, cells}) => element('tr', {id: 'row-' + at},
    element('td', {}, element('a', {href: '#' + at}, name)), ...cells.map(text => element('td', {}, text === '<none>' ? '–' : text)));
  patch('objects', !tables.length && emptyCard(whenEmpty), ...tables.map(table =>
    element('section', {id: 'section-' + table.heading, className: 'card'}, element('h2', {}, table.heading), element('table', {},
      element('thead', {}, element('tr', {}, ...['NAME', ...table.columns].map(heading))),
      element('tbody', {}, ...table.rows.map(row))))));
}

/** Shows an object that has no items, as gleaner describe does. */
function showText({name, status, text}) {
  showTitle(name, status);
  patch('objects', element('section', {className: 'card'}, element('pre', {tabIndex: 0}, text)));
}
