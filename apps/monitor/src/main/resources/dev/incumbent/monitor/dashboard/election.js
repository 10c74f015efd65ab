import {h} from './dom.js';
import {runHistory, unknownRuns} from './jobs.js';
import {lockTiles} from './locks.js';
import {
  ago, backLink, badge, card, concernItem, count, duration, empty, kindOf, link, logNote, none, result, stateBadges, table,
  tile, time, timeText, words,
} from './parts.js';
import {shardMap} from './shards.js';

export function election(data, {name}, list) {
  const {status, row, detail, group, job} = data;
  const back = backLink(list ?? link(row?.kind === 'job' ? 'jobs' : 'elections'));
  if (!row && /\/lock\/0\d{5}$/.test(name)) {
    return [back, h('h1', name), empty('Not held', 'The idle elections of a wide lock group are not read. For its history, use ',
      h('code', 'incumbent show'), '.')];
  }
  if (!row) return [back, h('h1', name), empty('No such election', 'It was deleted, or has never had a candidate.')];
  const now = status.readAtMillis;
  const holder = detail.holder;
  const key = row.locks?.holders[0]?.key;
  return [
    back,
    h('div.title', h('h1', row.name), badge('idle', kindOf(row)), stateBadges(row, status)),
    key ? h('p.key', 'Held for key ', h('code', h('bdi', key))) : null,
    row.job ? jobTiles(row.job, now) : h('div.tiles',
      tile('Leader', row.leader ?? none(),
        row.leader !== null ? `for ${duration(now - holder.grantedAtMillis)}` : row.concerns.length > 0 ? 'vacant' : 'idle'),
      tile('Token', row.token ?? none(), row.leader !== null && (holder.promoted ? 'promoted' : 'not yet promoted')),
      tile('Renewed', row.renewalAgeMillis === null ? none() : ago(row.renewalAgeMillis),
        holder && `TTL ${duration(holder.ttlMillis)}`),
      tile('Standbys', row.standbys, row.standbys > 0 && `next: ${detail.queue[0].candidate}`)),
    row.locks && lockTiles(row, now),
    h('ul.concerns', row.concerns.map(concernItem(() => null))),
    group && shardMap(group.shards, row.name),
    job && (row.inTable ? runHistory(data) : jobHistory(row, job, detail, now)),
    row.unknownRuns && unknownRuns(status),
    timeline(detail, now),
    h('div.columns', candidates(detail, row.kind), fences(detail, status)),
  ];
}

const jobTiles = ({nextRunAtMillis, runningOn, lastResult, lastSuccessAtMillis}, now) =>
  h('div.tiles',
    tile('Next run', nextRunAtMillis === null ? none() : `in ${duration(nextRunAtMillis - now)}`, nextRunAtMillis && time(nextRunAtMillis)),
    tile('Running on', runningOn ?? none(), runningOn === null && 'not running'),
    tile('Last result', lastResult ? words(lastResult.result) : none(), lastResult && time(lastResult.startedAtMillis)),
    tile('Last success', lastSuccessAtMillis === null ? none() : ago(now - lastSuccessAtMillis),
      lastSuccessAtMillis && time(lastSuccessAtMillis)));

function timeline({holder, history, notes}, now) {
  const current = holder ? [{...holder, current: true, endedAtMillis: Math.max(now, holder.grantedAtMillis)}] : [];
  const leaderships = [...current, ...history];
  const events = [
    ...leaderships.map(it => ({at: it.grantedAtMillis, item: leadershipItem(it)})),
    ...notes.map(it => ({at: it.atMillis, item: noteItem(it)})),
  ].sort((a, b) => b.at - a.at);
  return card('Timeline',
    'From the coordinator’s own history, which keeps only the most recent leaderships and operator actions.',
    events.length === 0 ? h('p.muted', 'No leader has been elected yet.') : [
      lanes(leaderships, notes, events.at(-1).at, now),
      h('ol.events', events.map(it => it.item)),
    ]);
}

const toneOf = it => it.current && !it.overdue ? 'good' : it.unplanned || it.overdue || it.run?.result === 'failed' ? 'bad' : 'past';

function lanes(leaderships, notes, start, now) {
  const span = Math.max(1, now - start);
  const position = millis => Math.min(99.4, 100 * (millis - start) / span);
  const lane = (label, shapes) => [h('bdi', label), h('svg', {height: 22}, shapes)];
  const bar = it => h(`rect.${toneOf(it)}`, {
    x: `${position(it.grantedAtMillis)}%`, y: 3, height: 16, rx: 3,
    width: `${Math.max(0.6, 100 * (it.endedAtMillis - it.grantedAtMillis) / span)}%`,
  }, h('title', `Token ${it.token}`));
  const dot = it => h('circle.warn', {cx: `${position(it.atMillis)}%`, cy: 11, r: 5}, h('title', it.what));
  const names = [...new Set(leaderships.map(it => it.candidate).reverse())];
  // The list below has the same facts as text.
  return h('div.lanes', {'aria-hidden': 'true'},
    names.map(name => lane(name, leaderships.filter(it => it.candidate === name).map(bar))),
    notes.length > 0 && lane('Operators', notes.map(dot)),
    h('span'), h('div.axis', time(start), time(now)));
}

function leadershipItem(it) {
  const failure = it.run?.result === 'failed' && (it.run.exitCode === null ? 'Failed' : `Exited with ${it.run.exitCode}`);
  const state = !it.current ? failure || words(it.reason)
    : it.overdue ? 'Lease overdue' : it.withdrawn ? `Stopping: ${it.withdrawn}` : 'Leading';
  return h(`li.${toneOf(it)}`, {'data-key': it.token}, time(it.grantedAtMillis),
    h('div',
      h('div.headline', h('bdi.name', it.candidate), h('code', `token ${it.token}`), badge(toneOf(it), state),
        h('span.note', `${it.current ? 'for' : 'after'} ${duration(it.endedAtMillis - it.grantedAtMillis)}`,
          !it.current && toneOf(it) === 'bad' && [', on ', time(it.endedAtMillis)])),
      it.detail ? h('div.note', it.detail) : null));
}

const noteItem = it =>
  h('li.warn', {'data-key': `at ${it.atMillis}`}, time(it.atMillis),
    h('div.headline', badge('warn', 'Operator'), h('bdi', it.what), h('span.note', `by ${it.by}`)));

function jobHistory(row, {runs, completeSinceMillis: since}, {dueAtMillis}, now) {
  const rows = runs.map(it => [time(it.startedAtMillis), result(it.result), it.host ?? none(),
    it.durationMillis === null ? none() : duration(it.durationMillis),
    it.result === 'succeeded' ? none() : [h('bdi', it.error), logNote(it)]]);
  if (since !== null) {
    rows.splice(runs.filter(it => it.startedAtMillis >= since).length, 0,
      `Some runs before ${timeText(since)} are no longer recorded.`);
  }
  const due = dueAtMillis > now ? 'Next due: ' : 'Due since ';
  return card('Job history',
    ['Schedule: ', h('code', row.job.schedule), '. ', dueAtMillis !== null && [due, time(dueAtMillis), '. '],
      'The election records the last success and failure of each recent leadership. Missed runs are not recorded.'],
    runs.length === 0 ? h('p.muted', 'No run has ended yet.') : table(['Started', 'Result', 'Host', 'Duration', 'Detail'], rows));
}

const NO_CANDIDATE = {
  job: 'None between two runs. A host joins the election when a run is due.',
  lock: 'The lock is free.',
  stripe: 'None of its keys is locked.',
};

function candidates({holder, queue}, kind) {
  const item = (it, state) => h('li', {'data-key': it.incarnation},
    h('div.headline', h('bdi.name', it.candidate), state),
    h('div.note', it.incarnation),
    it.metadata ? h('code', it.metadata) : it.metadataBase64 && h('code', `base64: ${it.metadataBase64}`));
  return card('Candidates', 'Standbys are in the order in which they would be elected.',
    !holder && queue.length === 0 ? h('p.muted', NO_CANDIDATE[kind] ?? 'No candidate is campaigning.') : h('ul.items',
      holder && item(holder, holder.overdue ? badge('bad', 'Lease overdue') : badge('good', 'Leader')),
      queue.map(it => item(it, badge('idle', it.priority === 0 ? 'Standby' : `Standby, priority ${it.priority}`)))));
}

/** The coordinator does not report whether a leader has opted in to fast failover. */
function replacement(onSuspicion, suspects) {
  if (!onSuspicion) return 'It is replaced only after its lease ends.';
  if (suspects) return 'It can be replaced as soon as it is suspected.';
  return 'If it fails, it is replaced after its lease ends, unless it uses fast failover on PostgreSQL, MySQL or MariaDB.';
}

/** Only a candidate with a fence may choose revocation on suspicion. */
function holderFences({candidate, token, promoted, revocation}, suspects) {
  const fenced = revocation === 'on-suspicion';
  return h('li',
    h('div.headline', h('bdi.name', candidate), h('code', `token ${token}`),
      promoted ? badge('good', 'Promoted') : badge('warn', 'Promoting')),
    h('div.note', `${promoted ? 'Has claimed' : 'Is claiming'} its fences${fenced ? '' : ', if it has any,'} with this token. `,
      replacement(fenced, suspects)));
}

function fences({holder, predecessors, predecessorCount, mergedFences}, {suspects}) {
  const names = list => list.length === 0 ? h('div.note', 'no fences') : h('div.headline', list.map(it => h('code', it)));
  const more = predecessorCount - predecessors.length;
  return card('Fences',
    ['The coordinator names only the fences of former leaders that may still be writing. A fence’s token is in its ',
      'own store: see ', h('code', 'incumbent fence show'), '.'],
    h('ul.items',
      holder && holderFences(holder, suspects),
      predecessors.map(it => h('li', {'data-key': it.token},
        h('div.headline', h('bdi.name', it.candidate), h('code', `token ${it.token}`), badge('warn', 'May still write')),
        names(it.fences))),
      more > 0 && h('li', `And ${count(more, 'more predecessor')}.`),
      mergedFences.length > 0 && h('li', h('div.name', 'Older predecessors'), names(mergedFences)),
      predecessorCount + mergedFences.length === 0 && h('li.muted', 'No former leader remains to be fenced.')));
}
