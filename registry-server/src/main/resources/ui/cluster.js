// SPDX-License-Identifier: Apache-2.0
// Who the cluster consists of, and who owns how much.

import { Problem, get, poll } from './api.js';
import { bar, count, definitions, field, h, percent, pill, put, s, said, update } from './dom.js';
import { SortableTable, paged } from './table.js';
import { read } from './figures.js';
import { form, input } from './forms.js';
import { resolve } from './terms.js';
import { Trouble, link } from './ui.js';

/**
 * @typedef {{ id: string, address: string, state: string, incarnation: number, locality?: { node?: string, zone?: string, region?: string },
 *   ringShare?: number }} Member
 */

const MEMBERS_MILLIS = 5_000;
const STATES = ['SUSPECT', 'JOINING', 'ALIVE', 'DEAD', 'LEFT'];

/** @type {import('./ui.js').Content} */
export const cluster = {
  show(root, params, signal) {
    const trouble = new Trouble();
    const facts = h('dl', { class: 'facts' });
    const ring = h('div', { class: 'ring' });
    const zones = zoneTable();
    const members = memberTable();
    const { show, more } = paged(members);
    root.append(trouble.element,
      h('div', { class: 'beside' }, h('section', { 'aria-label': 'Ring' }, ring), h('section', { 'aria-label': 'State' }, facts, ownersForm(signal))),
      h('section', null, h('h2', null, 'Zones'), zones.element),
      h('section', null, h('h2', null, 'Members'), members.element, more),
      h('p', { class: 'note' }, 'To lay out a stack for Docker Swarm, use the ', h('a', { href: link('planner') }, 'planner'), '.'));
    void poll(signal, MEMBERS_MILLIS, async () => {
      const [answer, figures] = await Promise.all([get('/v1/members', {}, signal), read(signal)]);
      const all = sorted(answer.members);
      show(all);
      zones.show(byZone(all));
      put(ring, donut(all));
      update(facts, ...told(all, figures));
    }, problem => trouble.show(problem));
  },
};

/** @param {Member[]} members */
function sorted(members) {
  return [...members].sort((one, other) => STATES.indexOf(one.state) - STATES.indexOf(other.state)
    || (other.ringShare ?? 0) - (one.ringShare ?? 0) || (one.id < other.id ? -1 : 1));
}

function memberTable() {
  return new SortableTable('Members', [
    { head: 'Node', cell: (/** @type {Member} */ each) => said(each.id), mark: () => '', sort: each => each.id },
    { head: 'State', cell: each => pill(each.state), mark: each => each.state, sort: each => each.state },
    { head: 'Ring share', cell: each => each.ringShare === undefined ? '–' : h('span', { class: 'share' }, bar(each.ringShare, percent(each.ringShare)), percent(each.ringShare)), mark: each => String(each.ringShare), sort: each => each.ringShare ?? 0 },
    { head: 'Zone', cell: each => said(each.locality?.zone ?? '–'), sort: each => each.locality?.zone ?? '' },
    { head: 'Address', cell: each => said(each.address, 'code'), sort: each => each.address },
    { head: 'Incarnation', cell: each => String(each.incarnation) },
  ], each => each.id, 'No members.');
}

/** @typedef {{ zone: string, nodes: number, share: number, colour: number }} Zone */

const COLOURS = 6;

function zoneTable() {
  return new SortableTable('Zones', [
    { head: 'Zone', cell: (/** @type {Zone} */ each) => [s('svg', { class: 'swatch', viewBox: '0 0 10 10', 'aria-hidden': 'true' },
      s('circle', { class: 'zone-' + each.colour, cx: 5, cy: 5, r: 5 })), said(each.zone || 'no zone')], mark: each => String(each.colour), sort: each => each.zone },
    { head: 'Nodes', cell: each => count(each.nodes), sort: each => each.nodes },
    { head: 'Ring share', cell: each => h('span', { class: 'share' }, bar(each.share, percent(each.share)), percent(each.share)), mark: each => String(each.share), sort: each => each.share },
  ], each => each.zone, 'No zones.');
}

/** @param {Member[]} members */
function owning(members) {
  return members.filter(each => each.ringShare !== undefined && each.ringShare > 0);
}

/**
 * @param {Member[]} members
 * @returns {Zone[]}
 */
function byZone(members) {
  /** @type {Map<string, Zone>} */
  const zones = new Map();
  for (const each of owning(members)) {
    const name = each.locality?.zone ?? '';
    const zone = zones.get(name) ?? { zone: name, nodes: 0, share: 0, colour: 0 };
    zone.nodes++;
    zone.share += each.ringShare ?? 0;
    zones.set(name, zone);
  }
  return [...zones.values()].sort((one, other) => (one.zone < other.zone ? -1 : 1))
    .map((each, i) => ({ ...each, colour: i % COLOURS }));
}

/**
 * @param {Member[]} members
 * @param {import('./figures.js').Figures | null} figures
 */
function told(members, figures) {
  const owners = owning(members);
  const even = 1 / Math.max(1, owners.length);
  const fullest = Math.max(0, ...owners.map(each => each.ringShare ?? 0));
  const emptiest = Math.min(1, ...owners.map(each => each.ringShare ?? 0));
  /** @type {Child[][]} */
  const facts = [['Members', STATES.map(state => [state, members.filter(each => each.state === state).length])
    .filter(each => each[1]).map(each => each[1] + ' ' + String(each[0]).toLowerCase()).join(', ') || 'none']];
  if (owners.length > 0) {
    facts.push(['Balance', `largest share ${(fullest / even).toFixed(2)}×, smallest ${(emptiest / even).toFixed(2)}× the average`]);
  }
  if (figures) {
    const moving = figures.value('tagbahn_ring_moving') > 0;
    facts.push(['Rebalancing', moving ? h('span', null, pill('moving'), ' entries are being transferred to new owners') : 'none seen by this node']);
    facts.push(['Hinted handoff', count(figures.value('tagbahn_hints_waiting')) + ' writes queued for other nodes']);
    facts.push(['On this node', `${count(figures.value('tagbahn_entries'))} entries, ${count(figures.value('tagbahn_instances'))} instances, ${count(figures.value('tagbahn_leases'))} leases`]);
  } else {
    facts.push(['Rebalancing', 'unknown: cannot read this node’s metrics']);
  }
  return definitions(facts);
}

/**
 * The shares of the ring as arcs, coloured by zone.
 * @param {Member[]} members
 */
function donut(members) {
  const owners = owning(members).sort((one, other) => {
    const a = one.locality?.zone ?? '';
    const b = other.locality?.zone ?? '';
    return a === b ? (one.id < other.id ? -1 : 1) : a < b ? -1 : 1;
  });
  const zones = [...new Set(owners.map(each => each.locality?.zone ?? ''))];
  const whole = owners.reduce((sum, each) => sum + (each.ringShare ?? 0), 0) || 1;
  let from = 0;
  const arcs = owners.map((each, i) => {
    const share = (each.ringShare ?? 0) / whole;
    const start = from;
    from += share;
    const name = `${each.id}: ${percent(each.ringShare ?? 0)}${each.locality?.zone ? ', zone ' + each.locality.zone : ''}`;
    const shape = owners.length === 1 ? s('circle', { cx: 60, cy: 60, r: 44 }) : s('path', { d: arc(start, from) });
    shape.setAttribute('class', `arc zone-${zones.indexOf(each.locality?.zone ?? '') % COLOURS} ${zones.length === 1 && i % 2 ? 'odd' : ''} ${each.state.toLowerCase()}`);
    shape.append(s('title', null, name));
    return shape;
  });
  return s('svg', { viewBox: '0 0 120 120', role: 'img', 'aria-label': `Ring of ${owners.length} nodes; the Members table has the same data` },
    s('circle', { class: 'arc-none', cx: 60, cy: 60, r: 44 }), ...arcs,
    s('text', { x: 60, y: 62, class: 'ring-count' }, String(owners.length)),
    s('text', { x: 60, y: 75, class: 'ring-word' }, owners.length === 1 ? 'node' : 'nodes'));
}

/**
 * @param {number} from 0..1, from the top on
 * @param {number} to
 */
function arc(from, to) {
  const gap = Math.min(0.004, (to - from) / 4);
  const point = (/** @type {number} */ part) => {
    const angle = 2 * Math.PI * part - Math.PI / 2;
    return `${(60 + 44 * Math.cos(angle)).toFixed(2)} ${(60 + 44 * Math.sin(angle)).toFixed(2)}`;
  };
  return `M${point(from + gap)}A44 44 0 ${to - from > 0.5 ? 1 : 0} 1 ${point(to - gap)}`;
}

/** @param {AbortSignal} signal */
function ownersForm(signal) {
  const trouble = new Trouble();
  const tag = input('', { id: 'owned', placeholder: 'name, IRI or statement' });
  const owners = h('ol', { class: 'owners', 'aria-live': 'polite' });
  const lookUp = async () => {
    try {
      const answer = await get('/v1/owners', { tag: await resolve([tag.value], 'query', signal) }, signal);
      put(owners, ...answer.owners.map((/** @type {string} */ each) => h('li', null, said(each))));
      trouble.show(null);
    } catch (error) {
      if (error instanceof Problem) {
        put(owners);
        trouble.show(error);
      }
    }
  };
  return form({ class: 'line' }, lookUp, field('Owners of', tag), h('button', null, 'Look up'), owners, trouble.element);
}
