// SPDX-License-Identifier: Apache-2.0
// Registered instances in any status, failing ones first.

import { get, poll } from './api.js';
import { duration, field, h, pill, put, said, select } from './dom.js';
import { autocomplete, button, form, input, restartable, suggestServices } from './forms.js';
import { details } from './instance.js';
import { PLACE_COLUMNS } from './labels.js';
import { deregister, registerButton } from './register.js';
import { SortableTable } from './table.js';
import { Paged, Trouble, degradedNote, go, link } from './ui.js';

/**
 * @typedef {import('./instance.js').Registration} Registration
 * @typedef {{ service: string, status: string, zone: string }} Filter
 */

const POLL_MILLIS = 5_000;
const PAGE = 100;

/** The node applies the zone to each page, so a search by zone reads up to this many pages of this size at a time. */
const SCANS_MAX = 5;
const SCAN = 1_000;

/** @type {[string, string][]} */
const STATUSES = [['', 'any status'], ['up', 'up'], ['failing', 'failing'], ['draining', 'draining'], ['out-of-service', 'out of service or failing']];

const WORST_FIRST = ['FAILING', 'OUT_OF_SERVICE', 'DRAINING', 'UP'];

/** @type {import('./ui.js').Content} */
export const instances = {
  show(root, params, signal) {
    const filter = { service: params.get('service') ?? '', status: params.get('status') ?? '', zone: params.get('zone') ?? '' };
    const trouble = new Trouble();
    const note = h('p', { class: 'note', hidden: true });
    const reload = restartable(signal, own => poll(own, POLL_MILLIS, () => paged.refresh(), problem => trouble.show(problem)));
    const table = new SortableTable('Instances', columns(signal, () => reload()), each => each.id,
      Object.values(filter).some(Boolean) ? 'No instances match the filter.' : 'No instances are registered.');
    table.sortBy(2, false);
    const paged = new Paged(async cursor => {
      // Pages have no useful order, so failing instances are fetched separately.
      const failing = cursor || filter.status ? [] : (await page({ ...filter, status: 'failing' }, undefined, signal)).items;
      const { items, next, degradedReason } = await page(filter, cursor, signal);
      note.hidden = !degradedReason && !next;
      put(note, degradedReason ? degradedNote(degradedReason) : 'Sorting applies to the instances shown. Select “More” to read further registrations.');
      return { items: [...failing, ...items], next };
    }, items => table.show(items), trouble);

    if (filter.service) {
      root.append(h('h2', null, said(filter.service)));
    }
    root.append(filterForm(filter, signal, () => reload()), trouble.element, table.element, note, paged.button);
    reload();
    const opened = params.get('instance');
    if (opened) {
      void details(opened, signal, () => paged.refresh());
    }
  },
};

/**
 * @param {AbortSignal} signal
 * @param {() => void} changed
 * @returns {import('./table.js').Column<Registration>[]}
 */
function columns(signal, changed) {
  return [
    { head: 'Instance', cell: each => instanceButton(each.id, signal, changed), mark: () => '', sort: each => each.id },
    { head: 'Service', cell: each => said(each.service), sort: each => each.service },
    { head: 'Status', cell: status, sort: each => `${WORST_FIRST.indexOf(state(each))} ${each.id}` },
    ...PLACE_COLUMNS,
    {
      head: 'Expires in',
      cell: each => (each.persistent ? 'never' : duration(Math.max(0, each.leaseLeftMillis))),
      sort: each => (each.persistent ? Number.MAX_SAFE_INTEGER : each.leaseLeftMillis),
    },
    { head: 'Tags', cell: each => String(each.tags.length), sort: each => each.tags.length },
    {
      head: 'Action',
      cell: each => button('Deregister…', () => deregister(each, changed), { class: 'link danger', 'aria-label': 'Deregister ' + each.id }),
      mark: each => String(each.generation),
    },
  ];
}

/**
 * A button that opens an instance's details.
 * @param {string} id
 * @param {AbortSignal} signal
 * @param {() => void} [changed]
 */
export function instanceButton(id, signal, changed) {
  return h('button', { type: 'button', class: 'link', click: () => void details(id, signal, async () => changed?.()) }, said(id));
}

/** @param {Registration} instance */
function state(instance) {
  return instance.health === 'FAILING' && instance.status === 'OUT_OF_SERVICE' ? 'FAILING' : instance.status;
}

/** @param {Registration} instance */
function status(instance) {
  const { operatorStatus, operatorReason, health, healthReason } = instance;
  return [pill(state(instance)),
    operatorStatus && h('small', null, ' operator override', operatorReason ? [': ', said(operatorReason)] : null),
    healthReason && h('small', null, health ? ' health check failing: ' : ' ', said(healthReason))];
}

/**
 * @param {Filter} filter
 * @param {AbortSignal} signal
 * @param {() => void} changed
 */
function filterForm(filter, signal, changed) {
  const service = input(filter.service, { placeholder: 'any service' });
  const chosen = select('status', STATUSES, filter.status);
  const zone = input(filter.zone, { placeholder: 'any zone' });
  const apply = () => go(link('instances', { service: service.value.trim(), status: chosen.value, zone: zone.value.trim() }));
  return form({ class: 'line' }, apply, field('Service', service), autocomplete(service, suggestServices, signal), field('Status', chosen),
    field('Zone', zone), h('button', null, 'Filter'), registerButton(filter.service, signal, changed));
}

/**
 * @param {Filter} filter
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 */
async function page({ service, status: wanted, zone }, cursor, signal) {
  const failing = wanted === 'failing';
  /** @type {Registration[]} */
  const items = [];
  let degradedReason = '';
  let next = cursor;
  for (let scan = 0; scan < SCANS_MAX; scan++) {
    const found = await get('/v1/instances', { service, status: failing ? '' : wanted, failing, zone, limit: zone ? SCAN : PAGE, cursor: next }, signal);
    items.push(...found.instances);
    if (found.degraded && degradedReason !== 'INCOMPLETE') {
      degradedReason = found.degradedReason ?? 'INCOMPLETE';
    }
    next = found.nextCursor;
    if (!next || items.length >= PAGE) {
      break;
    }
  }
  return { items, next, degradedReason };
}
