// SPDX-License-Identifier: Apache-2.0
// Services and their instances, up or not.

import { Problem, get, poll } from './api.js';
import { Table, duration, field, h, pill, put, said, select } from './dom.js';
import { details } from './instance.js';
import { Paged, Trouble, degradedNote, go, link } from './ui.js';

/** @typedef {import('./instance.js').Registration} Registration */

const INSTANCES_MILLIS = 5_000;
const PAGE = 100;

/** Pages that are looked through at once for instances that fit. */
const LOOKS_MAX = 5;
const LOOK = 1_000;

/** @type {import('./ui.js').View} */
export const services = {
  id: 'services',
  title: 'Services',
  show(root, params, signal) {
    const service = params.get('service') ?? '';
    const prefix = params.get('prefix') ?? '';
    const status = params.get('status') ?? '';
    const zone = params.get('zone') ?? '';
    root.append(h('div', { class: 'panes' },
      names(prefix, service, signal),
      instances(service, { status, zone }, prefix, signal)));
    if (params.get('instance')) {
      void details(params.get('instance') ?? '', signal);
    }
  },
};

/**
 * @param {string} prefix
 * @param {string} chosen
 * @param {AbortSignal} signal
 */
function names(prefix, chosen, signal) {
  const trouble = new Trouble();
  const list = h('ul', { class: 'names' }, h('li', { class: 'empty' }, 'Loading…'));
  let shown = '';
  const paged = new Paged(async cursor => {
    const page = await get('/v1/services', { prefix, limit: PAGE, cursor }, signal);
    return { items: /** @type {string[]} */ (page.services), next: page.nextCursor };
  }, items => {
    if (shown === JSON.stringify(items)) {
      return;
    }
    shown = JSON.stringify(items);
    const focused = document.activeElement instanceof HTMLElement && list.contains(document.activeElement) ? document.activeElement.dataset.name : undefined;
    put(list, items.length === 0 ? h('li', { class: 'empty' }, prefix ? 'No service name starts with this prefix.' : 'No services are registered.') : null,
      ...items.map(each => h('li', null, h('a', {
        href: link('services', { service: each, prefix }),
        'data-name': each,
        'aria-current': each === chosen ? 'true' : null,
      }, said(each)))));
    if (focused !== undefined) {
      [...list.querySelectorAll('a')].find(each => each.dataset.name === focused)?.focus();
    }
  }, trouble);
  const input = h('input', { id: 'prefix', type: 'search', value: prefix, autocomplete: 'off', spellcheck: 'false', placeholder: 'starts with…' });
  void poll(signal, INSTANCES_MILLIS, () => paged.refresh(), problem => trouble.show(problem));
  return h('section', { class: 'pane-names', 'aria-label': 'Services' },
    h('form', { class: 'line', role: 'search', submit: (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      go(link('services', { service: chosen, prefix: input.value }));
    } }, field('Services', input)),
    h('ul', { class: 'names' }, h('li', null, h('a', { href: link('services', { prefix }), 'aria-current': chosen ? null : 'true' }, 'All instances'))),
    trouble.element, list, paged.button);
}

/**
 * @param {string} service empty for those of all
 * @param {{ status: string, zone: string }} filter
 * @param {string} prefix
 * @param {AbortSignal} signal
 */
function instances(service, filter, prefix, signal) {
  const trouble = new Trouble();
  const note = h('p', { class: 'note', hidden: true });
  const filters = service !== '' || filter.status !== '' || filter.zone !== '';
  const table = new Table('Instances', [
    { head: 'Instance', cell: (/** @type {Registration} */ each) => h('button', { type: 'button', class: 'link', click: () => void details(each.id, signal, () => paged.refresh()) }, said(each.id)), mark: () => '' },
    { head: 'Status', cell: each => state(each), mark: each => each.status + each.operatorReason + each.operatorStatus + each.healthReason },
    { head: 'Address', cell: each => said(each.host.includes(':') ? `[${each.host}]:${each.port}` : each.host + ':' + each.port, 'code') },
    { head: 'Lease left', cell: each => duration(Math.max(0, each.leaseLeftMillis)) },
    { head: 'Zone', cell: each => said(each.locality?.zone ?? '–') },
    { head: 'Tags', cell: each => String(each.tags.length) },
  ], each => each.id, filters ? 'No instances match the filter.' : 'No instances are registered.');
  const paged = new Paged(cursor => page(service, filter, cursor, signal, note), items => table.show(items), trouble);
  void poll(signal, INSTANCES_MILLIS, () => paged.refresh(), problem => trouble.show(problem));

  const status = select('status', [['', 'any status'], ['up', 'up'], ['draining', 'draining'], ['out-of-service', 'out of service']], filter.status);
  const zone = h('input', { id: 'zone', type: 'text', value: filter.zone, autocomplete: 'off', placeholder: 'any zone' });
  const apply = () => go(link('services', { service, prefix, status: status.value, zone: zone.value.trim() }));
  status.addEventListener('change', apply);
  return h('section', { class: 'pane-main', 'aria-label': 'Instances' },
    h('h2', null, service ? said(service) : 'All instances'),
    h('form', { class: 'line', submit: (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      apply();
    } }, field('Status', status), field('Zone', zone), h('button', null, 'Filter')),
    trouble.element, note, table.element, paged.button);
}

/** @param {Registration} each */
function state(each) {
  return [pill(each.status), each.operatorStatus ? h('small', null, ' operator override', each.operatorReason ? [': ', said(each.operatorReason)] : null) : null,
    each.healthReason ? h('small', null, each.health ? ' health check failing: ' : ' ', said(each.healthReason)) : null];
}

/**
 * A page of those that fit: the node filters page by page, so that there may be none on one and some on the next.
 * @param {string} service
 * @param {{ status: string, zone: string }} filter
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 * @param {HTMLElement} note
 * @returns {Promise<{ items: Registration[], next: string | undefined }>}
 */
async function page(service, filter, cursor, signal, note) {
  const picks = service !== '' || filter.status !== '' || filter.zone !== '';
  /** @type {Registration[]} */
  const items = [];
  let degraded = false;
  let incomplete = false;
  let next = cursor;
  for (let i = 0; i < LOOKS_MAX; i++) {
    const found = await get('/v1/instances', { limit: picks ? LOOK : PAGE, cursor: next, service, status: filter.status, zone: filter.zone }, signal);
    items.push(...found.instances);
    degraded ||= found.degraded;
    incomplete ||= found.degraded && found.degradedReason !== 'EXPIRY_PAUSED';
    next = found.nextCursor;
    if (!next || items.length >= PAGE) {
      break;
    }
  }
  if (signal.aborted) {
    throw new Problem(0, {});
  }
  note.hidden = !degraded && !(next && items.length === 0);
  put(note, degraded ? degradedNote(incomplete ? 'INCOMPLETE' : 'EXPIRY_PAUSED') : `No match in the first ${LOOKS_MAX * LOOK} registrations. Select “More” to keep searching.`);
  return { items, next };
}
