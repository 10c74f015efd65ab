// Lock groups and named locks: their figures, and the page of a group.
import {h} from './dom.js';
import {
  badge, card, command, concernItem, duration, electionLink, none, number, stateBadges, table, tile,
} from './parts.js';

export const lockSummary = ({holders, waiting}) => `${number(holders.length)} held, ${number(waiting)} waiting`;

export const lockTiles = ({holders, waiting, longestWaitMillis, longestHoldMillis, timeouts}) =>
  h('div.tiles',
    tile('Held', number(holders.length), `${number(waiting)} waiting`),
    tile('Longest wait', duration(longestWaitMillis), 'in the recent history'),
    tile('Longest hold', duration(longestHoldMillis), 'now, or in the recent history'),
    tile('Timeouts', number(timeouts), 'in the recent history'));

export function lockGroup({status, row, findKey}) {
  const holders = [...row.locks.holders].sort((a, b) => a.grantedAtMillis - b.grantedAtMillis);
  return [
    h('div.title', h('h1', row.name), badge('idle', 'Lock group'), stateBadges(row, status)),
    lockTiles(row.locks),
    h('ul.concerns', row.concerns.map(concernItem(electionLink))),
    card('Holders', 'The longest hold first. Keys share 256 elections, so a holder also delays some other keys.',
      holders.length === 0 ? h('p.muted', 'No key is locked.') : table(
        ['Key', 'Holder', 'Token', 'Held for', 'Election'],
        holders.map(it => [it.key === null ? none() : h('bdi', it.key), h('bdi', it.candidate), h('code', it.token),
          duration(status.readAtMillis - it.grantedAtMillis), electionLink(it.election)]))),
    card('Find a key', 'This prints its holder, and the token for incumbent revoke.', command(findKey)),
  ];
}
