// The failed, unknown and missed runs in the job table and the elections, which a later success does not hide.
import {h} from './dom.js';
import {localTimes, uncheckedJobs, unknownJobs} from './jobs.js';
import {ago, count, duration, electionLink, empty, link, logNote, number, pager, remedy, result, search, time} from './parts.js';
import {queueTable} from './queues.js';

export function failures(data, {q = ''}) {
  const {status, rows, problem, reading} = data;
  const title = [h('h1', 'Failures'), h('div.toolbar', search(q))];
  const isLost = status.jobs.state === 'lost' || problem !== null;
  if (!isLost && (reading || status.jobs.state === 'reading')) return [title, empty('Reading the runs…')];
  const queues = data.queues.filter(it => it.failed > 0);
  const missed = data.unrecordedJobs === 0 ? ', was missed' : '';
  return [
    title,
    h('p.reach', 'Failed, unknown and missed runs, newest first. ',
      isLost ? [h('strong', 'The list is incomplete, because the job table cannot be read.'), ' ', problem] : reach(data)),
    unrecorded(data),
    queueTable(queues, status),
    h('ul.concerns', unknownJobs(status), rows.map(run => item(run, status.readAtMillis))),
    rows.length > 0 ? pager(data, 'run', page => link('failures', {q, page}))
      : isLost ? empty('The runs are unknown')
      : queues.length === 0 && empty('No failed runs',
        `No recorded run${q && ' that matches this search'} failed${missed} or has an unknown outcome.`),
    h('p.note', 'Services and one-off commands are listed while their elections record the failure. ',
      'Run the commands with INCUMBENT_COORDINATOR set to this coordinator.'),
    uncheckedJobs(status),
  ];
}

function reach({incomplete, incompleteJobs, isNameSearch, limit, limitedSinceMillis, status}) {
  if (incompleteJobs === 0 && limitedSinceMillis === null) {
    const which = status.counts.unknownJobs > 0 ? ' whose runs are known' : '';
    return `The list reaches back to the first run of every job${isNameSearch ? ' with such a name' : ''}${which}.`;
  }
  const since = Math.max(incomplete[0]?.sinceMillis ?? 0, limitedSinceMillis ?? 0);
  const more = incompleteJobs - incomplete.length;
  return [
    'The list is complete since ', h('strong', time(since), ` (${ago(status.readAtMillis - since)})`), '. ',
    incompleteJobs > 0 && [
      'Before that, it lacks runs of ', incomplete.map((it, i) => [i > 0 && ', ', electionLink(it.name)]),
      more > 0 && ` and ${count(more, 'more job')}`, ', which are no longer recorded. '],
    limitedSinceMillis !== null && `It has only the newest ${number(limit)} of the job table. Search to find older ones.`,
  ];
}

const unrecorded = ({unrecorded: names, unrecordedJobs}) => unrecordedJobs > 0 &&
  h('p.muted', 'Missed runs of ',
    names.map((name, i) => [i > 0 && ', ', h('a', {href: link('election', {name})}, h('bdi', name))]),
    unrecordedJobs > names.length && ` and ${count(unrecordedJobs - names.length, 'more job')}`,
    ' are not recorded, so this list lacks them. Only the job table records missed runs.');

/** Only a run in the job table has a number. */
function item(run, now) {
  const [state, note, error] = run.number === undefined ? [run.result, recordedNote(run), run.error]
    : [run.state, storedNote(run), run.attempts > 0 ? run.detail : localTimes(run.detail)];
  return h('li.concern.run', {'data-key': `${run.number ?? run.startedAtMillis} ${run.election}`},
    h('div',
      h('div.headline', result(state), electionLink(run.election), h('span.note', ago(now - run.endedAtMillis))),
      h('div.note', note),
      h('p', h('bdi', error)),
      run.number === undefined && logNote(run)),
    h('div.remedies', remedy(run.remedy)));
}

const storedNote = run => [
  `Run ${run.number}, ${run.requestedAtMillis === null ? 'scheduled' : 'requested'} for `, time(run.scheduledForMillis),
  run.attempts > 0 && [`, ${count(run.attempts, 'attempt')}, last on `, h('bdi', run.runner)],
];

const recordedNote = run => [
  'Started ', time(run.startedAtMillis), run.host !== null && [' on ', h('bdi', run.host)],
  run.durationMillis !== null && `, took ${duration(run.durationMillis)}`,
];
