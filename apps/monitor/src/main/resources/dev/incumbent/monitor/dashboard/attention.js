import {h} from './dom.js';
import {uncheckedJobs, unknownJobs} from './jobs.js';
import {causeItem, empty, link, nodeConcern, number, tile} from './parts.js';
import {unknownQueues} from './queues.js';

const ELECTIONS_ARE_FINE = 'Each election has a leader or is idle, and none is blocked or flapping.';

export function attention({status, concerns, nodeConcerns}) {
  const {counts} = status;
  const warnings = counts.concerns - counts.critical;
  const shown = concerns.length + nodeConcerns.length;
  return [
    h('h1', 'Needs attention'),
    h('div.tiles',
      tile('Critical', number(counts.critical), 'act now', counts.critical > 0 ? 'bad' : 'plain'),
      tile('Warnings', number(warnings), 'act soon', warnings > 0 ? 'warn' : 'plain'),
      tile('Elections', number(counts.elections),
        `${number(counts.led)} with a leader${counts.idle > 0 ? `, ${number(counts.idle)} idle` : ''}`),
      tile('Jobs', number(counts.jobs + status.queues.names),
        counts.unknownJobs > 0 ? `${number(counts.unknownJobs)} with unknown runs` : 'known to this page')),
    h('ul.concerns', nodeConcerns.map(nodeConcern), concerns.map(causeItem), unknownJobs(status), unknownQueues(status)),
    shown === 0 ? allClear(status) : [
      shown < counts.concerns && h('p.note', `These are the ${shown} most urgent of ${number(counts.concerns)}. `,
        h('a', {href: link('elections', {show: 'attention'})}, 'List all affected elections')),
      h('p.note', 'Run the commands with INCUMBENT_COORDINATOR set to this coordinator.'),
    ],
    counts.jobs > 0 && h('p.note', 'A job is not listed once it has succeeded again. ',
      h('a', {href: link('failures')}, 'See the recent failures of all jobs')),
    uncheckedJobs(status),
  ];
}

function allClear({state, counts, jobs, queues}) {
  if (state !== 'live') return empty('The current state is unknown', 'Nothing needed attention at the last read.');
  if (counts.unknownJobs > 0 || queues.problem !== null || ['reading', 'lost'].includes(jobs.state)) {
    return empty('The state of jobs is unknown', ELECTIONS_ARE_FINE);
  }
  if (counts.all + queues.names === 0) {
    return empty('No elections yet', 'Start one with ', h('code', 'incumbent run demo -- sleep 600'));
  }
  return empty('Nothing needs attention', `${ELECTIONS_ARE_FINE} No known job is overdue or has failed.`);
}
