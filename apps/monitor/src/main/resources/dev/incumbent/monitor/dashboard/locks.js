// Lock groups and named locks: their figures, and the page of a group.
import {h} from './dom.js';
import {
  badge, card, command, concernItem, count, duration, electionLink, none, number, stateBadges, table, tile,
} from './parts.js';

export const lockSummary = ({holders, waiting}) => `${number(holders.length)} held, ${number(waiting)} waiting`;

/** Only a release records a wait or a timeout, so none in the history does not mean that there was none. */
const lowerBound = (label, value, format, meter) =>
  tile(label, value > 0 ? `≥ ${format(value)}` : 'Unknown', ['see the meter ', h('code', `incumbent.lock.${meter}`)]);

export const lockTiles = ({locks: {holders, waiting, longestWaitMillis, timeouts}, concerns, kind}, now) =>
  h('div.tiles',
    tile('Held', number(holders.length), count(waiting, 'waiting candidate')),
    tile('Oldest hold', holders.length === 0 ? none() : duration(now - Math.min(...holders.map(it => it.grantedAtMillis))),
      holders.length === 0 ? 'not held' : 'not yet released', concerns.some(it => it.title === 'Long hold') ? 'warn' : 'plain'),
    lowerBound('Longest recent wait', longestWaitMillis, duration, 'wait'),
    kind !== 'stripe' && lowerBound('Reported timeouts', timeouts, number, 'timeouts'));

export function lockGroup({status, row, findKey}) {
  const holders = [...row.locks.holders].sort((a, b) => a.grantedAtMillis - b.grantedAtMillis);
  return [
    h('div.title', h('h1', row.name), badge('idle', 'Lock group'), stateBadges(row, status)),
    lockTiles(row, status.readAtMillis),
    h('ul.concerns', row.concerns.map(concernItem(electionLink))),
    card('Holders', 'The longest hold first. A holder also delays the other keys that share its election.',
      holders.length === 0 ? h('p.muted', 'No key is locked.') : table(
        ['Key', 'Holder', 'Token', 'Held for', 'Election'],
        holders.map(it => [it.key === null ? none() : h('bdi', it.key), h('bdi', it.candidate), h('code', it.token),
          duration(status.readAtMillis - it.grantedAtMillis), electionLink(it.election)]))),
    card('Find a key', 'This prints its holder, and the token for incumbent revoke.', command(findKey)),
  ];
}
