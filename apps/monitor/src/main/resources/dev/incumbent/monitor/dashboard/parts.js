// Formats and components that several views use.
import {h} from './dom.js';

const KINDS = {
  service: 'Service', job: 'Job', shard: 'Shard', member: 'Shard member', worker: 'Slot of a queue worker',
  lock: 'Occasional lock', stripe: 'Keys of a lock group',
};
const RESULT_TONES = {succeeded: 'good', running: 'past', retrying: 'warn', missed: 'warn', cancelled: 'idle'};
const TIME = new Intl.DateTimeFormat('en', {
  month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23',
  timeZoneName: 'short',
});

export const number = value => value.toLocaleString('en');
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;
export const words = value => value[0].toUpperCase() + value.slice(1).replaceAll('-', ' ');
export const kindOf = row => KINDS[row.kind];
export const none = () => h('span.muted', '–');
export const badge = (tone, text) => h(`span.badge.${tone}`, text);
export const link = (view, parameters = {}) => `#${view}?${new URLSearchParams(parameters)}`.replace(/\?$/, '');
export const electionLink = name => h('a.name', {href: link('election', {name})}, name);
export const groupLink = name => h('a.name', {href: link('group', {name})}, name);
export const queueLink = name => h('a.name', {href: link('queue', {name})}, name);
export const backLink = href => h('a.note', {href}, `← ${words(href.match(/\w+/)[0])}`);
export const timeText = millis => TIME.format(millis);
export const time = millis => h('time', {title: new Date(millis).toISOString()}, timeText(millis));

export function duration(millis) {
  const seconds = Math.max(0, millis) / 1000;
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.floor(seconds)} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} days`;
}

export const ago = millis => `${duration(millis)} ago`;
export const toneOf = concern => concern.critical ? 'bad' : 'warn';

export function stateBadges(row, {jobs}) {
  // A group can have the same problem for several causes.
  const tones = new Map(row.concerns.map(concern => [concern.title, toneOf(concern)]));
  if (tones.size > 0) return [...tones].map(([title, tone]) => badge(tone, title));
  if (row.unknownRuns || (row.inTable && jobs.state === 'lost')) return badge('idle', 'Unknown');
  if (row.job?.runningOn) return badge('past', 'Running');
  if (row.locks) return row.locks.holders.length > 0 ? badge('good', 'Held') : badge('idle', 'Idle');
  return row.leader === null && !row.job ? badge('idle', 'Idle') : badge('good', 'Healthy');
}

export const resultTone = value => RESULT_TONES[value] ?? 'bad';
export const result = value => badge(resultTone(value), words(value));

export const search = value => h('input', {
  id: 'search', type: 'search', value, autocomplete: 'off', spellcheck: 'false',
  placeholder: 'Search by name, replica or error ( / )', 'aria-label': 'Search by name, replica or error',
});

/** The lists search only the current errors. */
export const searchFailures = q => q.trim() !== '' &&
  h('p.note', h('a', {href: link('failures', {q})}, 'Search earlier runs in Failures'));

/** An election records how a run ended, but not what it printed. */
export const logNote = ({result: value, host}) => value !== 'succeeded' && host !== null &&
  h('div.note', 'Its output is in the log of ', h('bdi', host), '.');

/** @param address gives the link to a page */
export function pager({matches, page, pages}, noun, address) {
  const turn = (label, to) => to < 1 || to > pages
    ? h('a.chip', {role: 'link', 'aria-disabled': 'true', tabindex: -1}, label)
    : h('a.chip', {href: address(to)}, label);
  return h('div.pager',
    h('span.note', `${count(matches, noun)}, page ${number(page)} of ${number(pages)}`),
    pages > 1 && h('nav.chips', {'aria-label': 'Pages'}, turn('Previous', page - 1), turn('Next', page + 1)));
}

export const tile = (label, value, note, tone = 'plain') =>
  h(`div.tile.${tone}`, h('div.label', label), h('div.value', value), h('div.note', note));

export const card = (title, note, ...content) =>
  h('section.card', {'data-key': title}, h('h2', title), note && h('p.note', note), content);

export const empty = (title, ...text) => h('section.card.empty', {'data-key': 'empty'}, h('h2', title), h('p.muted', text));

/**
 * Each word is a box, so that a line does not break after the dashes of an option. If the text changes, its selection
 * ends, but the button keeps the focus.
 */
export const command = text =>
  h('div.command',
    h('code', {'data-key': text}, text.split(/( )/).map(word => word === ' ' ? word : h('span', word))),
    h('button', {type: 'button', 'data-copy': text, 'aria-label': `Copy ${text}`}, 'Copy'));

export const remedy = it => h('div.remedy', h('div.note', `${it.advice}:`), command(it.command));

const dueSince = ({affected, subjects, dueAtMillis}) =>
  [affected > 1 ? [h('bdi', subjects[0].name), ' has been due since '] : 'Due since ', time(dueAtMillis), '. '];

/** @param subject renders the concern's subject */
export const concernItem = subject => concern =>
  h(`li.concern.${toneOf(concern)}`, {'data-key': `${concern.title} ${concern.subject}`},
    h('div',
      h('div.headline', badge(toneOf(concern), concern.title), subject(concern.subject, concern)),
      h('p', concern.dueAtMillis !== null && dueSince(concern), concern.detail)),
    h('div.remedies', concern.affected > 1 && h('div.note', 'For ', h('bdi', concern.subjects[0].name), '. Each page has its own commands.'),
      concern.remedies.map(remedy)));

/** One cause, with the elections and shard groups that it affects. */
export const causeItem = concernItem((first, {subjects, affected}) => [
  subjects.map(it => h('span', {'data-key': it.name},
    (it.isGroup ? groupLink : electionLink)(it.name), it.extent && [' ', h('span.note', it.extent)])),
  affected > subjects.length &&
    h('a.note', {href: link('elections', {show: 'attention'})}, `and ${number(affected - subjects.length)} more`),
]);

export const nodeConcern = concernItem((subject, {isEntry, isQueue}) =>
  isQueue ? queueLink(subject) : isEntry ? h('bdi.name', subject) : h('a.name', {href: link('nodes')}, subject));

/** @param address gives the link to a filter */
export const filters = (labels, counts, shown, address) =>
  h('nav.chips', {'aria-label': 'Filter'}, Object.entries(labels).map(([name, label]) =>
    h('a.chip', {href: address(name), 'aria-current': name === shown && 'true'}, label, h('span.muted', number(counts[name])))));

const textOf = cell => [cell].flat().map(it => it?.textContent ?? it).join(' ');

/**
 * A row's first cell identifies it, and a text instead of cells marks a gap. On a narrow screen, each row becomes a
 * block with the headings as labels.
 */
export const table = (headings, rows) =>
  h('table',
    h('thead', h('tr', headings.map(heading => h('th', {scope: 'col'}, heading)))),
    h('tbody', rows.map(cells => typeof cells === 'string'
      ? h('tr.omitted', h('td.note', {colspan: headings.length}, cells))
      : h('tr', {'data-key': textOf(cells[0])}, cells.map((cell, i) => h('td', {'data-label': headings[i]}, cell))))));
