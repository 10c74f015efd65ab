// Polls the data of the view that the address names, and renders it.
import {attention} from './attention.js';
import {h, patch} from './dom.js';
import {election} from './election.js';
import {elections} from './elections.js';
import {jobs, jobsBanner} from './jobs.js';
import {nodes} from './nodes.js';
import {ago, causeItem, duration, empty, link, nodeConcern, number} from './parts.js';
import {group} from './shards.js';

const VIEWS = {attention, elections, election, group, jobs, nodes};
const POLL_MILLIS = 1000;
const TIMEOUT_MILLIS = 5000;
const byId = id => document.getElementById(id);

let status = null;
let receivedAt = 0;
let serverLost = false;
let latestRequest = 0;
let timer;
let shownAddress = null;
let searchNext = false;

function route() {
  const [, name, query] = location.hash.match(/^#?([^?]*)\??(.*)$/);
  const view = Object.hasOwn(VIEWS, name) ? name : 'attention';
  return {view, parameters: Object.fromEntries(new URLSearchParams(query))};
}

async function load({view, parameters}) {
  try {
    const reply = await fetch(`data/${view}?${new URLSearchParams(parameters)}`,
      {signal: AbortSignal.timeout(TIMEOUT_MILLIS)});
    if (reply.status === 400) return {rejected: await reply.text()};
    return reply.ok ? await reply.json() : null;
  } catch {
    return null;
  }
}

async function refresh() {
  clearTimeout(timer);
  const request = ++latestRequest;
  const current = route();
  const data = await load(current);
  if (request !== latestRequest) return;
  // A hidden tab stops asking, so that the server stops reading the coordinator.
  const reading = [data?.status?.state, data?.status?.jobs.state].includes('reading') ||
    [data?.job, ...data?.rows ?? []].some(it => it?.runs === null);
  if (!document.hidden) timer = setTimeout(refresh, reading ? 250 : POLL_MILLIS);
  serverLost = data === null;
  if (data?.status) {
    status = data.status;
    receivedAt = Date.now();
  }
  renderFrame(current, data?.row?.kind);
  renderView(current, data);
}

function renderView({view, parameters}, data) {
  const address = ['election', 'group'].includes(view) ? location.hash : view;
  const isNew = address !== shownAddress;
  if (data === null && !isNew) return;
  const main = byId('main');
  if (isNew) main.replaceChildren();
  if (data === null) patch(main, empty('No data', 'This view appears when the dashboard answers again.'));
  else if (data.rejected) patch(main, empty('Invalid address', data.rejected));
  else if (status.readAtMillis === null && view !== 'nodes') {
    // Without a quorum, the nodes' problems explain why no election can be read. Jobs are read separately.
    patch(main,
      h('ul.concerns', data.nodeConcerns?.map(nodeConcern), data.concerns?.map(causeItem)),
      empty(status.state === 'lost' ? 'No data yet' : 'Reading the elections…'));
  } else patch(main, VIEWS[view](data, parameters));
  if (isNew && shownAddress !== null) {
    (searchNext && byId('search') || main).focus({preventScroll: true});
    searchNext = false;
    scrollTo(0, 0);
  }
  shownAddress = address;
}

function renderFrame({view, parameters}, kind) {
  const lost = serverLost || status?.state === 'lost';
  const age = status?.ageMillis == null ? null : status.ageMillis + Date.now() - receivedAt;
  const concerns = status?.counts.concerns ?? 0;
  const currentTab = kind === 'job' ? 'jobs' : ['election', 'group'].includes(view) ? 'elections' : view;
  const tab = (name, label, ...more) =>
    h('a', {href: link(name), 'aria-current': name === currentTab && 'page'}, label, more);
  const [tone, state] = lost ? ['bad', 'Disconnected'] : status?.state === 'live' ? ['good', 'Live'] : ['idle', 'Reading'];
  patch(byId('header'), h('div.bar',
    h('a.brand', {href: link('attention')}, h('img', {src: 'icon.svg', alt: '', width: 26, height: 26}), 'Incumbent'),
    h('nav.tabs', {'aria-label': 'Views'},
      tab('attention', 'Needs attention',
        concerns > 0 && h(`span.badge.${status.counts.critical > 0 ? 'bad' : 'warn'}`, number(concerns))),
      tab('elections', 'Elections'),
      tab('jobs', 'Jobs'),
      status?.hasNodes && tab('nodes', 'Nodes')),
    h(`div.connection.${tone}`, h('i'), state, age !== null && h('span.muted', age < 120_000 ? `${Math.floor(age / 1000)} s ago` : ago(age)))));
  const headline = serverLost ? 'The dashboard’s server does not answer.' : 'The coordinator cannot be read.';
  // If both are in one database, one banner says it all.
  const jobsLost = !serverLost && status?.jobs.state === 'lost' && (!lost || status.jobs.database !== null);
  patch(byId('banner'), lost && h('div.banner',
    h('strong', headline), ' ',
    age === null ? 'Nothing has been read yet.' : `The elections shown are ${duration(age)} old.`,
    h('div.note', serverLost ? 'Check that incumbent is still running. This page keeps trying.' : status.problem)),
    jobsLost && jobsBanner(status.jobs));
  patch(byId('announcement'), (lost || jobsLost) && h('span', byId('banner').querySelector('strong').textContent));
  patch(byId('footer'), status && h('p.note', h('code', status.coordinator),
    status.jobs.database !== null && [' · jobs from ', h('code', status.jobs.database)],
    status.prefix !== '' && [' · only names that start with ', h('code', status.prefix)],
    ' · read-only', age !== null && ` · read ${ago(age)}`));
  // The nodes are read separately, and still report without a quorum.
  const isCurrent = status?.state === 'live' || (status?.state === 'lost' && view === 'nodes');
  byId('main').classList.toggle('outdated', serverLost || !isCurrent);
  const name = {attention: 'Needs attention', elections: 'Elections', jobs: 'Jobs', nodes: 'Nodes'}[view] ?? parameters.name;
  document.title = `${lost ? 'Disconnected · ' : concerns > 0 ? `(${concerns}) ` : ''}${name} · Incumbent`;
}

/** Browsers offer the clipboard only on loopback and HTTPS. Elsewhere the text is selected. */
async function copy(button) {
  getSelection().selectAllChildren(button.previousSibling);
  await navigator.clipboard?.writeText(button.dataset.copy).then(() => button.textContent = 'Copied', () => {});
}

addEventListener('hashchange', () => {
  if (byId('search')) byId('search').value = route().parameters.q ?? '';
  refresh();
});
document.addEventListener('visibilitychange', () => document.hidden || refresh());
document.addEventListener('click', ({target}) => target.dataset.copy && copy(target));
document.addEventListener('input', ({target}) => {
  const {view, parameters: {show}} = route();
  history.replaceState(null, '', link(view, {...show && {show}, q: target.value}));
  refresh();
});
document.addEventListener('keydown', event => {
  if (event.key !== '/' || event.target.id === 'search' || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  if (byId('search')) {
    byId('search').focus();
  } else {
    searchNext = true;
    location.hash = link('elections');
  }
});
refresh();
