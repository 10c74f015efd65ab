// The Jobs page, the runs of a job in an application's database, and what the page does not know about them.
import {h} from './dom.js';
import {
  ago, card, command, count, duration, electionLink, empty, filters, link, logNote, none, pager, result, resultTone,
  search, searchFailures, stateBadges, table, time, timeText, words,
} from './parts.js';
import {queueTable, unknownQueues} from './queues.js';

const STATES = {
  all: 'All', attention: 'Needs attention', failed: 'Failed', retrying: 'Retrying', overdue: 'Overdue', paused: 'Paused',
  running: 'Running',
};
const ISO_TIME = /(\d{4}-\d\d-\d\dT[\d:.]+Z)/;
const URL_COMMAND = 'incumbent ui --url <jdbc-url>';
const WHY_UNKNOWN = {
  'no-database': 'This dashboard has no job database.',
  'no-table': 'The coordinator’s database has no table incumbent_job.',
  reading: 'The job database is being read.',
  lost: 'The job database cannot be read.',
  live: 'The job table has no such job: it was removed, or is in another database or schema.',
};

const urlAdvice = jobs => !['reading', 'lost'].includes(jobs.state) &&
  h('div', h('div.note', 'Name the application’s database, with --user and --schema if necessary:'), command(URL_COMMAND));

export const jobsBanner = ({problem, ageMillis}) =>
  h('div.banner',
    h('strong', WHY_UNKNOWN.lost), ' ',
    ageMillis === null ? 'Overdue and failed jobs are not shown.' : `The jobs shown are ${duration(ageMillis)} old.`,
    h('div.note', problem));

/** An entry for the elections of jobs whose runs are unknown. */
export const unknownJobs = ({jobs, counts}) => counts.unknownJobs > 0 &&
  h('li.concern.idle',
    h('div',
      h('div.headline', h('span.badge.idle', 'Unknown'),
        h('a.name', {href: link('jobs')}, count(counts.unknownJobs, 'job'))),
      h('p', `${WHY_UNKNOWN[jobs.state]} A failed or overdue run would not appear here.`)),
    h('div.remedies', urlAdvice(jobs)));

/** A job that has never run has no election, so the page cannot rule out that there are some. */
export const uncheckedJobs = ({jobs, counts, queues}) =>
  counts.unknownJobs + queues.names === 0 && jobs.state.startsWith('no-') &&
  h('p.note', `Jobs in an application’s database are not checked. ${WHY_UNKNOWN[jobs.state]} Name one with `,
    h('code', URL_COMMAND), '.');

export const unknownRuns = ({jobs}) =>
  card('Job history', `The runs of this job are unknown. ${WHY_UNKNOWN[jobs.state]}`, urlAdvice(jobs));

const hasState = ({problems, running}, state) =>
  ({all: true, attention: problems.length > 0, running: running > 0})[state] ?? problems.includes(state);

export function jobs(data, {q = '', show = 'all'}) {
  const {status, rows} = data;
  const queues = data.queues.filter(it => hasState(it, show));
  const counts = Object.fromEntries(Object.keys(STATES).map(name => [name,
    data.states[name] + data.queues.filter(it => hasState(it, name)).length]));
  return [
    h('h1', 'Jobs'),
    h('div.toolbar', search(q), filters(STATES, counts, show, name => link('jobs', {q, show: name}))),
    h('ul.concerns', unknownJobs(status), unknownQueues(status)),
    queueTable(queues, status),
    rows.length === 0
      ? queues.length === 0 && empty('No jobs', status.counts.jobs === 0 ? 'No scheduled job is known.' : 'None matches this search and filter.')
      : h('section.card.flush.jobs', table(['Job', 'State', 'Next run', 'Last result', 'Duration', 'Recent runs'],
        rows.map(row => jobCells(row, status)))),
    (rows.length > 0 || queues.length === 0) && pager(data, 'job', page => link('jobs', {q, show, page})),
    searchFailures(q),
    uncheckedJobs(status),
  ];
}

function jobCells(row, status) {
  const {job, runs} = row;
  const name = [electionLink(row.name), h('div.note', job?.schedule)];
  if (!job) return [name, stateBadges(row, status), none(), none(), none(), none()];
  const now = status.readAtMillis;
  const last = job.lastResult;
  // The error of a job that is running again is that of an earlier run.
  const error = (job.failed || last?.error) && runs.find(it => it.error)?.error;
  return [
    name,
    [stateBadges(row, status), job.runningOn && h('div.note', row.concerns.length > 0 ? 'running on ' : 'on ', h('bdi', job.runningOn))],
    nextRun(job, now),
    !last ? h('span.muted', 'No run yet') : [
      result(last.result), h('span.note', ago(now - last.startedAtMillis)), error ? h('div.note.error', h('bdi', error)) : null,
      !row.inTable && logNote(last)],
    last?.durationMillis == null ? none() : duration(last.durationMillis),
    runs.length > 0 ? strip(runs) : none(),
  ];
}

function nextRun({dueSinceMillis, nextRunAtMillis, overdue, runningOn}, now) {
  if (dueSinceMillis !== null && (overdue || (nextRunAtMillis === null && runningOn === null))) {
    return [time(dueSinceMillis), h('div.note', `due for ${duration(now - dueSinceMillis)}`)];
  }
  return nextRunAtMillis === null ? none() : [time(nextRunAtMillis), h('div.note', `in ${duration(nextRunAtMillis - now)}`)];
}

/** Oldest first. A run that did not succeed is also taller, so that colour is not the only sign. */
function strip(runs) {
  const label = it => `${timeText(it.startedAtMillis)}: ${words(it.result)}${it.error && `, ${it.error}`}`;
  const succeeded = runs.filter(it => it.result === 'succeeded').length;
  return h('div.strip', {role: 'img', 'aria-label': `${succeeded} of the last ${count(runs.length, 'run')} succeeded`},
    [...runs].reverse().map(it => h(`i.${resultTone(it.result)}`, {title: label(it)})));
}

export function runHistory({row, problem, reading, job: {runs, isLimited, runRequested, olderCommand}}) {
  const {schedule, nextRunAtMillis, lastSuccessAtMillis} = row.job;
  return card('Job history',
    ['Schedule: ', h('code', schedule), '. ',
      nextRunAtMillis !== null && ['Next run: ', time(nextRunAtMillis), '. '],
      lastSuccessAtMillis === null ? 'No success yet. ' : ['Last success: ', time(lastSuccessAtMillis), '. '],
      runRequested && 'A requested run is waiting.'],
    problem !== null ? h('p.muted', `The runs cannot be read. ${problem}`)
      : reading ? h('p.muted', 'Reading the runs…')
      : runs.length === 0 ? h('p.muted', 'This job has not run yet.')
      : h('div.runs', table(['Scheduled for', 'Result', 'Replica', 'Token', 'Attempts', 'Duration', 'Detail'], withGaps(runs, isLimited))),
    olderCommand && [h('div.note', 'For all recorded runs:'), command(olderCommand)]);
}

/** Beyond the newest runs, the list has only the failures and the oldest run. */
function withGaps(runs, isLimited) {
  const range = (first, last) => first === last ? `Run ${first} is` : `Runs ${first} to ${last} are`;
  return runs.flatMap((run, i) => {
    const first = (runs[i + 1]?.number ?? 0) + 1;
    const why = runs[i + 1] ? 'not shown. None failed' : isLimited ? 'not shown' : 'no longer recorded';
    return first < run.number ? [cells(run), `${range(first, run.number - 1)} ${why}.`] : [cells(run)];
  });
}

function cells(run) {
  const started = run.attempts > 0;
  return [
    [time(run.scheduledForMillis), h('div.note', `Run ${run.number}${run.requestedAtMillis === null ? '' : ', requested'}`)],
    result(run.state),
    started ? h('bdi', run.runner) : none(),
    started ? h('code', run.token) : none(),
    started ? run.attempts : none(),
    started && run.finishedAtMillis !== null ? duration(run.finishedAtMillis - run.startedAtMillis) : none(),
    run.detail === '' ? none() : [
      h('bdi', started ? run.detail : localTimes(run.detail)),
      run.retryAtMillis !== null && h('div.note', 'Next attempt: ', time(run.retryAtMillis)),
    ],
  ];
}

/** The record of missed runs names their times in UTC. */
export const localTimes = text =>
  text.split(ISO_TIME).map((part, i) => i % 2 === 1 && Date.parse(part) ? time(Date.parse(part)) : part);
