// Polls the data of the view that the address names, and renders it.
import {attention} from './attention.js';
import {h, patch} from './dom.js';
import {election} from './election.js';
import {elections} from './elections.js';
import {failures} from './failures.js';
import {jobs, jobsBanner} from './jobs.js';
import {nodes} from './nodes.js';
import {ago, causeItem, duration, empty, link, nodeConcern, number} from './parts.js';
import {capture, forgetPointer, keepPlace, restore, unpin} from './place.js';
import {queue} from './queues.js';
import {group} from './shards.js';

const VIEWS = {attention, elections, election, failures, group, jobs, nodes, queue};
const LISTS = ['elections', 'jobs', 'failures'];
const POLL_MILLIS = 1000;
const HIDDEN_POLL_MILLIS = 30_000;
const TIMEOUT_MILLIS = 5000;
const COPIED_MILLIS = 1000;
const MAX_PLACES = 50;
const RELOAD = 'Your login at a proxy may have expired. Reload this page to sign in.';
const NEW_LINK = 'If incumbent was restarted, open the link that it printed.';
const CHECK_SERVER = 'Check that incumbent is still running.';
const byId = id => document.getElementById(id);

let status = null;
let receivedAt = 0;
/** Why the last request brought no data: a headline and advice. */
let failure = null;
let paused = false;
let latestRequest = 0;
let timer;
let shownAddress = null;
let shownEntry = null;
let shownKind;
let shownPage;
/** When the oldest data of the shown view was read. */
let shownReadAt = null;
/** The address of the list from which the reader opened an election, with its search, filter and page. */
let list = null;
let listEntry = null;
/** Whether the view is left from an earlier reply, because the server is reading its runs again. */
let isViewOld = false;
/** Whether the view is shown without its runs, so that its rows will still grow. */
let lacksRuns = false;
let searchNext = false;
/** The reader's place in each entry of the browser's history that was left, for Back and Forward. */
const places = new Map();

function route() {
  const [, name, query] = location.hash.match(/^#?([^?]*)\??(.*)$/);
  const view = Object.hasOwn(VIEWS, name) ? name : 'attention';
  return {view, parameters: Object.fromEntries(new URLSearchParams(query))};
}

/** Names the current entry of the browser's history. */
function entry() {
  if (!history.state) history.replaceState(Math.random(), '');
  return history.state;
}

/** Returns the view's data, or a failure. */
async function load({view, parameters}) {
  let reply;
  try {
    // A relative address would inherit the page's user and password, which fetch rejects.
    reply = await fetch(new URL(`data/${view}?${new URLSearchParams(parameters)}`, location.origin + location.pathname),
      {signal: AbortSignal.timeout(TIMEOUT_MILLIS), redirect: 'manual'});
    if (reply.status === 400) return {data: {rejected: await reply.text()}};
    if (reply.ok && reply.headers.get('Content-Type')?.includes('json')) return {data: await reply.json()};
  } catch {
    return {failed: ['The dashboard’s server does not answer.', CHECK_SERVER]};
  }
  const answer = reply.type === 'opaqueredirect' ? 'a redirect' : `HTTP status ${reply.status}`;
  return {failed: [`The request for data was answered with ${answer}${reply.ok ? ', but with another page' : ''}.`,
    reply.status >= 500 ? `${CHECK_SERVER} If it is, reload this page.` : reply.status === 404 ? NEW_LINK : RELOAD]};
}

async function refresh() {
  clearTimeout(timer);
  const request = ++latestRequest;
  const current = route();
  const {data = null, failed = null} = await load(current);
  if (request !== latestRequest) return;
  const awaitsRuns = data?.reading;
  const reading = awaitsRuns || [data?.status?.state, data?.status?.jobs.state].includes('reading');
  // A hidden tab shows only its title, so it asks rarely, and the server stops reading in between.
  if (reading || !paused) {
    timer = setTimeout(refresh, reading ? 250 : document.hidden ? HIDDEN_POLL_MILLIS : POLL_MILLIS);
  }
  failure = failed;
  if (data?.status) {
    status = data.status;
    receivedAt = Date.now();
    shownKind = data.row?.kind;
  }
  render(current, data, awaitsRuns);
}

function render(current, data, awaitsRuns) {
  const isDetail = ['election', 'group', 'queue'].includes(current.view);
  const address = isDetail ? location.hash : current.view;
  const isNew = address !== shownAddress;
  const isSameEntry = entry() === shownEntry;
  const place = places.get(entry());
  const isTurned = !isSameEntry && current.parameters.page !== shownPage;
  if (!isDetail) [list, listEntry] = [LISTS.includes(current.view) ? location.hash : null, entry()];
  // Without its runs, a view is shorter and lacks items, so the reader would lose their place.
  isViewOld = Boolean(awaitsRuns) && status.jobs.state !== 'lost' && (isSameEntry ? !isNew : place !== undefined);
  if (lacksRuns) forgetPointer();
  lacksRuns = Boolean(awaitsRuns) && !isViewOld;
  const update = () => {
    if (!isViewOld && (data !== null || isNew)) renderView(current, data);
    renderFrame();
  };
  if (isViewOld || (isSameEntry && !isNew)) return keepPlace(update);
  const main = byId('main');
  if (isNew) main.replaceChildren();
  unpin();
  update();
  if ((isNew || isTurned) && shownAddress !== null) {
    (searchNext && byId('search') || main).focus({preventScroll: true});
    searchNext = false;
    scrollTo(0, 0);
  }
  if (place) restore(place);
  places.delete(entry());
  shownAddress = address;
  shownEntry = entry();
}

function renderView({view, parameters}, data) {
  const main = byId('main');
  shownPage = parameters.page;
  if (data?.status) {
    const ages = view === 'nodes' ? [status.nodesAgeMillis] : [status.jobs.ageMillis, data.runsAgeMillis];
    shownReadAt = status.ageMillis === null ? null : receivedAt - Math.max(status.ageMillis, ...ages.filter(Boolean));
  }
  if (data === null) patch(main, empty('No data', 'This view appears when the dashboard answers again.'));
  else if (data.rejected) patch(main, empty('Invalid address', data.rejected));
  else if (status.readAtMillis === null && view !== 'nodes') {
    // Without a quorum, the nodes' problems explain why no election can be read. Jobs are read separately.
    patch(main,
      h('ul.concerns', data.nodeConcerns?.map(nodeConcern), data.concerns?.map(causeItem)),
      empty(status.state === 'lost' ? 'No data yet' : 'Reading the elections…'));
  } else patch(main, VIEWS[view](data, parameters, list));
}

function renderFrame() {
  const {view, parameters} = route();
  const serverLost = failure !== null;
  const lost = serverLost || status?.state === 'lost';
  // The last reply is old when a hidden tab is shown again, or a computer wakes up.
  const isRecent = Date.now() - receivedAt < POLL_MILLIS + TIMEOUT_MILLIS;
  const age = shownReadAt === null ? null : Date.now() - shownReadAt;
  const concerns = status?.counts.concerns ?? 0;
  const currentTab = view === 'queue' || (view === 'election' && shownKind === 'job') ? 'jobs'
    : ['election', 'group'].includes(view) ? 'elections' : view;
  const tab = (name, label, ...more) =>
    h('a', {href: link(name), 'aria-current': name === currentTab && 'page'}, label, more);
  const [tone, state] = lost ? ['bad', 'Disconnected'] : paused ? ['warn', 'Paused']
    : status?.state === 'live' && isRecent ? ['good', 'Live'] : ['idle', 'Reading'];
  patch(byId('header'), h('div.bar',
    h('a.brand', {href: link('attention')}, h('img', {src: 'icon.svg', alt: '', width: 26, height: 26}), 'Incumbent'),
    h('nav.tabs', {'aria-label': 'Views'},
      tab('attention', 'Needs attention',
        concerns > 0 && h(`span.badge.${status.counts.critical > 0 ? 'bad' : 'warn'}`, number(concerns))),
      tab('elections', 'Elections'),
      tab('jobs', 'Jobs'),
      tab('failures', 'Failures'),
      status?.hasNodes && tab('nodes', 'Nodes')),
    h(`div.connection.${tone}`, h('i'), state, age !== null && h('span.muted', age < 120_000 ? `${Math.floor(age / 1000)} s ago` : ago(age))),
    h('button.chip', {id: 'pause', type: 'button', title: 'Pauses or resumes only the refresh of this page'},
      paused ? 'Resume refresh' : 'Pause refresh')));
  const headline = failure?.[0] ?? 'The coordinator cannot be read.';
  // If both are in one database, one banner says it all.
  const jobsLost = !serverLost && status?.jobs.state === 'lost' && (!lost || status.jobs.database !== null);
  patch(byId('banner'), lost && h('div.banner',
    h('strong', headline), ' ',
    age === null ? 'Nothing has been read yet.' : `The elections shown are ${duration(age)} old.`,
    h('div.note', serverLost ? `${failure[1]}${paused ? '' : ' This page keeps trying.'}` : status.problem)),
    jobsLost && jobsBanner(status.jobs));
  patch(byId('announcement'), (lost || jobsLost) && h('span', byId('banner').querySelector('strong').textContent));
  patch(byId('footer'), status && h('p.note', h('code', status.coordinator),
    status.jobs.database !== null && [' · jobs from ', h('code', status.jobs.database)],
    status.prefix !== '' && [' · only names that start with ', h('code', status.prefix)],
    ' · read-only', age !== null && ` · read ${ago(age)}`));
  // The nodes are read separately, and still report without a quorum.
  const isCurrent = status?.state === 'live' || (status?.state === 'lost' && view === 'nodes');
  byId('main').classList.toggle('outdated', serverLost || !isCurrent || isViewOld || !(isRecent || paused));
  const name = {attention: 'Needs attention', elections: 'Elections', jobs: 'Jobs', failures: 'Failures', nodes: 'Nodes'}[view] ??
    parameters.name;
  document.title = `${lost || paused ? `${state} · ` : concerns > 0 ? `(${concerns}) ` : ''}${name} · Incumbent`;
}

/** Browsers offer the clipboard only on loopback and HTTPS. Elsewhere the text is selected. */
async function copy(button) {
  getSelection().selectAllChildren(button.previousSibling);
  await navigator.clipboard?.writeText(button.dataset.copy).then(() => button.textContent = 'Copied', () => {});
  setTimeout(() => button.textContent = 'Copy', COPIED_MILLIS);
}

function togglePause() {
  paused = !paused;
  clearTimeout(timer);
  latestRequest++;
  renderFrame();
  if (!paused) refresh();
}

history.scrollRestoration = 'manual';
addEventListener('hashchange', () => {
  forgetPointer();
  places.set(shownEntry, capture());
  // The link back creates an entry, which continues the one that the reader left.
  if (location.hash === list && !history.state && !searchNext) places.set(entry(), places.get(listEntry));
  if (places.size > MAX_PLACES) places.delete(places.keys().next().value);
  if (byId('search')) byId('search').value = route().parameters.q ?? '';
  refresh();
});
document.addEventListener('visibilitychange', () => {
  renderFrame();
  if (!document.hidden && !paused) refresh();
});
// The age also grows while no reply arrives.
setInterval(() => document.hidden || renderFrame(), POLL_MILLIS);
document.addEventListener('click', ({target}) => {
  if (target.id === 'pause') togglePause();
  else if (target.dataset.copy) copy(target);
});
document.addEventListener('input', ({target}) => {
  const {view, parameters: {show}} = route();
  history.replaceState(history.state, '', link(view, {...show && {show}, q: target.value}));
  forgetPointer();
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
