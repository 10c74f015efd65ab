// Shard groups: their row in the list, their page and their map.
import {h} from './dom.js';
import {lockGroup} from './locks.js';
import {backLink, badge, card, concernItem, count, empty, link, none, stateBadges} from './parts.js';

const COLORS = 6;
const MAX_OWNERS = 4;

/** A member's name ends with a random number and the shard count. */
const shortName = owner => owner.replace(/#[0-9a-f]{8}(-\d+)?$/, '');

export function ownerList({owners}) {
  const names = Object.keys(owners);
  return names.length === 0 ? none() : [
    names.slice(0, MAX_OWNERS).map(name =>
      h('div', h('bdi', {title: name}, shortName(name)), ' ', h('span.note', count(owners[name], 'shard')))),
    names.length > MAX_OWNERS && h('div.note', `and ${count(names.length - MAX_OWNERS, 'more owner')}`),
  ];
}

export function group(data, {name}, list) {
  const {status, row, shards} = data;
  const back = backLink(list ?? link('elections'));
  if (!row) return [back, h('h1', name), empty('No such group', 'It was deleted, or has never been used.')];
  if (row.locks) return [back, lockGroup(data)];
  return [
    back,
    h('div.title', h('h1', row.name), badge('idle', 'Shard group'), stateBadges(row, status)),
    h('ul.concerns', row.concerns.map(concernItem(() => null))),
    shardMap(shards),
  ];
}

export function shardMap(shards, selected) {
  const owned = new Map();
  shards.forEach(it => owned.set(it.owner, (owned.get(it.owner) ?? 0) + 1));
  const owners = [...owned.keys()].filter(it => it !== null).sort();
  const color = owner => owner === null ? 'unowned' : `owner${owners.indexOf(owner) % COLORS}`;
  const label = it => `Shard ${it.number}: ${it.owner ?? 'no owner'}`;
  return card('Shard map', 'The leader of each shard’s election. Select a shard for its timeline.',
    h('div.legend', [...owners, null].filter(it => owned.has(it)).map(owner =>
      h('span', h(`i.${color(owner)}`), h('bdi', owner ?? 'No owner'), h('span.muted', count(owned.get(owner), 'shard'))))),
    h('div.shards', shards.map(it => h(`a.${color(it.owner)}`, {
      href: link('election', {name: it.name}), title: label(it), 'aria-label': label(it),
      'aria-current': it.name === selected && 'true',
    }, it.number))));
}
