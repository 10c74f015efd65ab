import {h} from './dom.js';
import {ago, badge, count, empty, nodeConcern, none, table, tile, words} from './parts.js';

export function nodes({status, nodes, nodeConcerns, members, failuresTolerated}) {
  const title = h('h1', 'Nodes');
  if (!status.hasNodes) return [title, empty('No nodes', 'Only the built-in cluster reports on its nodes.')];
  if (status.nodesProblem) return [title, empty('The nodes cannot be read', status.nodesProblem)];
  if (status.nodesAgeMillis === null) return [title, empty('Asking the nodes…')];
  const answering = nodes.filter(it => it.error === null);
  const quorum = answering.some(it => it.quorum);
  const leader = answering.filter(it => it.ready && it.quorum).sort((a, b) => b.term - a.term)[0];
  const committed = Math.max(...answering.map(it => it.lastCommitted));
  return [
    title,
    h('div.tiles',
      tile('Quorum', quorum ? 'Yes' : answering.length > 0 ? 'No' : 'Unknown',
        `${answering.length} of ${nodes.length} answering`, quorum ? 'good' : 'bad'),
      tile('More may fail', failuresTolerated ?? none(), members && `of ${count(members, 'member')}`,
        failuresTolerated === 0 ? 'warn' : 'plain'),
      tile('Raft term', leader?.term ?? none(), leader ? `led by ${leader.address}` : 'no leader'),
      tile('Log index', answering.length > 0 ? committed : none(), 'committed')),
    h('section.card.flush', table(
      ['Node', 'Role', 'Lag', 'Version', 'Disk free', 'Certificate'],
      nodes.map(it => cells(it, committed)))),
    h('ul.concerns', nodeConcerns.map(nodeConcern)),
    h('p.note', `As each node reported ${ago(status.nodesAgeMillis)}. `,
      'Lag is the number of committed log entries that a node has not applied.'),
  ];
}

function cells(node, committed) {
  const address = h('span.name', node.address);
  if (node.error !== null) return [[address, h('div.note', node.error)], badge('bad', 'No answer'), ...[1, 2, 3, 4].map(none)];
  const free = node.counters['disk.free.bytes'];
  return [
    address,
    [badge(node.ready ? 'good' : 'idle', words(node.role)), !node.quorum && badge('bad', 'No quorum')],
    Math.max(0, committed - node.lastApplied),
    node.version ?? none(),
    free === undefined ? none() : node.counters['disk.nearly.full'] > 0 ? badge('bad', bytes(free)) : bytes(free),
    node.tls ? `until ${node.tls.expiresAt.slice(0, 10)}` : 'no TLS',
  ];
}

const bytes = value => value < 2 ** 30 ? `${Math.floor(value / 2 ** 20)} MiB` : `${(value / 2 ** 30).toFixed(1)} GiB`;
