// Queued jobs: one line for each name, and the page of a name with its failed rows.
import {h} from './dom.js';
import {
  backLink, badge, card, command, concernItem, duration, empty, link, none, number, queueLink, result, stateBadges, table, time,
} from './parts.js';

const MAX_COUNT = 10_000;
const rowCount = value => `${number(value)}${value < MAX_COUNT ? '' : '+'}`;

export const queueTable = (queues, status) => queues.length > 0 &&
  h('section.card.flush', {'data-key': 'queues'},
    table(['Queued job', 'State', 'Due', 'Running', 'Failed', 'Oldest due'], queues.map(it => [
      queueLink(it.job),
      stateBadges({...it, unknownRuns: status.queues.problem !== null}, status),
      rowCount(it.due), number(it.running), rowCount(it.failed), it.due > 0 ? duration(it.overdueMillis) : none(),
    ])));

export const unknownQueues = ({queues}) => queues.problem !== null &&
  h('li.concern.idle', {'data-key': 'queues'},
    h('div', h('div.headline', badge('idle', 'Unknown'), h('span.name', 'Queued jobs')), h('p', queues.problem)));

export function queue({status, queue: it, rows, problem, reading}, {name}, list) {
  const back = backLink(list ?? link('jobs'));
  if (!it) return [back, h('h1', name), empty('No such queued job', 'It was removed, or has never been used.')];
  return [
    back,
    h('div.title', h('h1', it.job), badge('idle', 'Queued job')),
    h('ul.concerns', unknownQueues(status), it.concerns.map(concernItem(() => null))),
    queueTable([it], status),
    card('Failed rows', rows.length > 0 && rows.length < it.failed && `The first ${rows.length}, by key.`,
      problem !== null ? h('p.muted', `The rows cannot be read. ${problem}`)
        : rows.length === 0 ? h('p.muted', reading ? 'Reading the rows…' : 'No row has failed.')
        : table(['Key', 'Result', 'Attempts', 'Detail', 'Retry or cancel'], rows.map(row => [
          [h('bdi', row.key), h('div.note', time(row.scheduledForMillis))],
          [result(row.state), h('div.note', time(row.finishedAtMillis))],
          row.attempts,
          h('bdi', row.detail),
          [command(row.retry), command(row.cancel)],
        ]))),
  ];
}
