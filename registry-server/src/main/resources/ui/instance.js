// SPDX-License-Identifier: Apache-2.0
// One instance: all that is known of it, and the operator's word on it.

import { call, get, poll } from './api.js';
import { bar, duration, field, h, pill, put, said } from './dom.js';
import { shortTag } from './terms.js';
import { Trouble, confirm, dialog, link } from './ui.js';

/**
 * @typedef {{ id: string, service: string, host: string, port: number, namedPorts?: Record<string, number>,
 *   locality?: { node?: string, zone?: string, region?: string }, weight: number, metadata?: Record<string, string>, status: string }} Instance
 * @typedef {Instance & { ownStatus: string, operatorStatus?: string, operatorReason?: string, tags: string[], generation: number,
 *   leaseMillis: number, leaseLeftMillis: number, persistent?: boolean, health?: string, healthReason?: string }} Registration
 */

const AGAIN_MILLIS = 3_000;
const PAGE = 100;

/** @type {Record<string, string>} */
const MEANS = {
  up: 'Clears the override. Lookups return the instance again if its own status is up and it is healthy.',
  draining: 'Lookups stop returning the instance. Calls in progress can finish.',
  'out-of-service': 'Lookups stop returning the instance.',
};

/**
 * The id goes in the query, because proxies decode slashes in a path.
 * @param {string} id
 */
function path(id, below = '') {
  return '/v1/instances/-' + below + '?id=' + encodeURIComponent(id);
}

/**
 * Shows it in a dialog.
 * @param {string} id
 * @param {AbortSignal} signal closes it
 * @param {() => Promise<void>} [changed]
 */
export async function details(id, signal, changed) {
  const trouble = new Trouble();
  const facts = h('dl', { class: 'facts' }, h('dt', null, 'Loading…'));
  const metadata = h('div');
  const tags = h('div');
  const closed = new AbortController();
  let most = PAGE;
  let shownTags = '';
  const show = async () => {
    /** @type {Registration} */
    const found = await get(path(id), {}, closed.signal);
    put(facts, ...told(found));
    put(metadata, ...entries(found.metadata ?? {}));
    const mark = JSON.stringify([found.tags, most]);
    if (mark !== shownTags) {
      shownTags = mark;
      put(tags, h('h3', null, `Tags (${found.tags.length})`), h('ul', { class: 'plain' },
        found.tags.slice(0, most).map(each => h('li', null, h('a', { href: link('tags', { q: each, exact: 'true' }), title: each }, said(each, 'code'))))),
      found.tags.length > most && h('button', { type: 'button', class: 'more', click: () => {
        most += PAGE;
        void show();
      } }, 'More'));
    }
  };
  const open = dialog(id, [trouble.element, facts, statusForm(id, async () => {
    await show();
    await changed?.();
  }), metadata, tags], 'details');
  open.addEventListener('close', () => closed.abort());
  signal.addEventListener('abort', () => open.close());
  await poll(closed.signal, AGAIN_MILLIS, show, problem => trouble.show(problem));
}

/** @param {Registration} found */
function told(found) {
  const left = Math.max(0, found.leaseLeftMillis);
  const place = ['node', 'zone', 'region'].map(each => [each, found.locality?.[/** @type {'node' | 'zone' | 'region'} */ (each)]])
    .filter(each => each[1]).map(each => each.join(' ')).join(', ');
  /** @type {[string, (Node | string)[]][]} */
  const facts = [
    ['Service', [h('a', { href: link('services', { service: found.service }) }, said(found.service))]],
    ['Status', [pill(found.status), found.operatorStatus
      ? h('span', null, ` operator override is ${found.operatorStatus.toLowerCase().replaceAll('_', ' ')}`, found.operatorReason ? [': ', said(found.operatorReason)] : null,
        `; the instance reports ${found.ownStatus.toLowerCase().replaceAll('_', ' ')}`)
      : found.status !== found.ownStatus ? ' because its health check does not pass' : ' reported by the instance']],
    ['Health', found.health ? [pill(found.health), ' ', said(found.healthReason ?? '')] : [said(found.healthReason ?? 'not checked')]],
    ['Address', [said(found.host.includes(':') ? `[${found.host}]:${found.port}` : found.host + ':' + found.port, 'code')]],
    ['Lease', [found.persistent ? 'none: persistent until it is deregistered' : h('span', { class: 'share' }, bar(left / Math.max(1, found.leaseMillis), 'lease remaining'), `${duration(left)} of ${duration(found.leaseMillis)} left`)]],
    ['Locality', [said(place || 'not set')]],
    ['Weight', [String(found.weight)]],
    ['Generation', [String(found.generation)]],
  ];
  const ports = Object.entries(found.namedPorts ?? {});
  if (ports.length > 0) {
    facts.push(['Ports', [said(ports.map(each => each.join(' ')).join(', '))]]);
  }
  return facts.flatMap(([name, content]) => [h('dt', null, name), h('dd', null, ...content)]);
}

/** @param {Record<string, string>} metadata */
function entries(metadata) {
  const all = Object.entries(metadata).sort();
  return [h('h3', null, `Metadata (${all.length})`),
    h('dl', { class: 'facts' }, all.flatMap(([name, value]) => [h('dt', null, said(name)), h('dd', null, said(value))]))];
}

/**
 * @param {string} id
 * @param {() => Promise<void>} changed
 */
function statusForm(id, changed) {
  const reason = h('input', { id: 'reason', type: 'text', autocomplete: 'off', maxlength: 200 });
  const ask = (/** @type {string} */ status) => confirm({
    title: `Set ${status.replaceAll('-', ' ')}?`,
    text: [said(id), ': ' + MEANS[status]],
    button: 'Set ' + status.replaceAll('-', ' '),
    danger: status !== 'up',
    act: async () => {
      const why = reason.value.trim();
      await call('PUT', path(id, '/status'), { json: why ? { status, reason: why } : { status } });
      await changed();
      return `Set ${id} to ${status.replaceAll('-', ' ')}.`;
    },
  });
  return h('fieldset', { class: 'operate' }, h('legend', null, 'Status override'),
    field('Reason', reason, 'Visible to anyone who can view the instance.'),
    h('div', { class: 'buttons' }, Object.keys(MEANS).map(each =>
      h('button', { type: 'button', 'data-status': each, click: () => ask(each) }, each.replaceAll('-', ' ')))));
}

/**
 * The instances that carry a tag, in short.
 * @param {Instance[]} instances
 * @param {AbortSignal} signal
 */
export function carriers(instances, signal) {
  return h('ul', { class: 'plain' }, instances.slice(0, PAGE).map(each => h('li', null,
    h('button', { type: 'button', class: 'link', title: each.id, click: () => void details(each.id, signal) }, said(each.service)), ' ',
    said(each.host.includes(':') ? `[${each.host}]:${each.port}` : each.host + ':' + each.port, 'code'),
    each.locality?.zone ? h('small', null, ' zone ', said(each.locality.zone)) : null)),
  instances.length > PAGE ? h('li', null, `and ${instances.length - PAGE} more`) : null);
}

/** @param {string} tag */
export function tagText(tag) {
  const small = shortTag(tag);
  return small === tag ? said(tag) : h('span', { title: tag }, said(small), h('small', { class: 'whole' }, said(tag, 'code')));
}
