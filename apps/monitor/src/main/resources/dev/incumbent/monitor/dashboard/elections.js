import {h} from './dom.js';
import {lockSummary} from './locks.js';
import {
  ago, count, electionLink, empty, filters, groupLink, kindOf, link, none, pager, search, searchFailures, stateBadges, table,
} from './parts.js';
import {ownerList} from './shards.js';

const FILTERS = {all: 'All', attention: 'Needs attention', services: 'Services', shards: 'Shard groups', locks: 'Locks'};

export function elections(data, {q = '', show = 'all'}) {
  const {status, rows} = data;
  return [
    h('h1', 'Elections'),
    h('div.toolbar', search(q), filters(FILTERS, status.counts, show, name => link('elections', {q, show: name}))),
    rows.length === 0
      ? empty('No elections', status.counts.all === 0 ? 'None has had a candidate yet.' : 'None matches this search.')
      : h('section.card.flush.elections', table(
        ['Election', 'State', 'Leader', 'Token', 'Renewed', 'Standbys'], rows.map(row => cells(row, status)))),
    pager(data, 'row', page => link('elections', {q, show, page})),
    searchFailures(q),
  ];
}

function cells(row, status) {
  if (row.kind === 'lock-group') {
    return [[groupLink(row.name), h('div.note', 'Lock group')],
      stateBadges(row, status), lockSummary(row.locks), none(), none(), none()];
  }
  if (row.kind === 'group') {
    return [[groupLink(row.name), h('div.note', `Shard group, ${count(row.shards, 'shard')}`)],
      stateBadges(row, status), ownerList(row), none(), none(), none()];
  }
  return [
    [electionLink(row.name), h('div.note', row.job ? `Job, ${row.job.schedule}` : kindOf(row))],
    stateBadges(row, status),
    row.leader === null ? none() : h('bdi', row.leader),
    row.token === null ? none() : h('code', row.token),
    row.renewalAgeMillis === null ? none() : ago(row.renewalAgeMillis),
    row.kind === 'service' || row.standbys > 0 ? row.standbys : none(),
  ];
}
