// The failed, unknown and missed runs in the job table's history, which a later success does not hide.
import {h} from './dom.js';
import {localTimes, unknownJobs, WHY_UNKNOWN} from './jobs.js';
import {ago, count, electionLink, empty, link, pager, remedy, result, search, time} from './parts.js';

export function failures(data, {q = ''}) {
  const {status, rows, problem, reading} = data;
  const title = [h('h1', 'Failures'), h('div.toolbar', search(q))];
  if (status.jobs.ageMillis === null) return [title, empty('The runs are unknown', WHY_UNKNOWN[status.jobs.state])];
  if (problem !== null) return [title, empty('The runs cannot be read', problem)];
  if (reading) return [title, empty('Reading the runs…')];
  return [
    title,
    h('p.reach', reach(data)),
    h('ul.concerns', unknownJobs(status), rows.map(run => item(run, status.readAtMillis))),
    rows.length === 0
      ? empty('No failed runs', `No searched run${q && ' of a matching job'} failed, was missed or has an unknown outcome.`)
      : pager(data, 'run', page => link('failures', {q, page})),
    h('p.note', 'Only jobs in the job table are listed. Run the commands with INCUMBENT_COORDINATOR set to this coordinator.'),
  ];
}

const reach = ({horizon, searchedRuns, status}) => [
  `Failed, unknown and missed runs among the last ${searchedRuns} of each job, newest first. `,
  !horizon ? 'The list reaches back to the first run of every job.' : [
    'The list is complete since ',
    h('strong', time(horizon.startedAtMillis), ` (${ago(status.readAtMillis - horizon.startedAtMillis)})`),
    '. Before that, it lacks runs of ', h('bdi', horizon.job), '.'],
];

function item(run, now) {
  const started = run.attempts > 0;
  return h('li.concern.run', {'data-key': `${run.number} ${run.job}`},
    h('div',
      h('div.headline', result(run.state), electionLink(run.election),
        h('span.note', ago(now - (run.finishedAtMillis ?? run.startedAtMillis)))),
      h('div.note', `Run ${run.number}, ${run.requestedAtMillis === null ? 'scheduled' : 'requested'} for `,
        time(run.scheduledForMillis), started && [`, ${count(run.attempts, 'attempt')}, last on `, h('bdi', run.runner)]),
      h('p', h('bdi', started ? run.detail : localTimes(run.detail)))),
    h('div.remedies', remedy(run.remedy)));
}
