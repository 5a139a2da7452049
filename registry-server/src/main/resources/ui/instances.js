// SPDX-License-Identifier: Apache-2.0
// Registered instances in any status, failing ones first: those of the namespace, or of one service on its page.

import { get, namespace, poll } from './api.js';
import { calledBy } from './callers.js';
import { duration, field, h, pill, put, said, select } from './dom.js';
import { autocomplete, button, form, input, suggestServices } from './forms.js';
import { OVERRIDES, allows, details, override } from './instance.js';
import { PLACE_COLUMNS, checkText, declaredStatus, metadataEntries, state } from './labels.js';
import { namespaceOf } from './namespaces.js';
import { departedOverrides } from './overrides.js';
import { deregister, registerButton } from './register.js';
import { serviceSummary } from './service.js';
import { SortableTable } from './table.js';
import { Paged, Trouble, degradedNote, go, link } from './ui.js';

const POLL_MILLIS = 5_000;
const PAGE = 100;
const METADATA = 'metadata.';
const METADATA_SHOWN_MAX = 4;

/** The node applies the search, the zone and the metadata to each page, so such a search reads up to this many pages of this size at a time. */
const SCANS_MAX = 5;
const SCAN = 1_000;

/** @type {Choices} */
const STATUSES = [['', 'any status'], ['up', 'up'], ['failing', 'failing'], ['draining', 'draining'], ['out-of-service', 'out of service']];

const WORST_FIRST = ['FAILING', 'OUT_OF_SERVICE', 'DRAINING', 'UP'];

/** @type {Content} */
export const instances = {
  show(root, params, signal) {
    const filter = {
      service: params.get('service') ?? '',
      search: params.get('search') ?? '',
      status: params.get('status') ?? '',
      zone: params.get('zone') ?? '',
      metadata: [...params].filter(([name]) => name.startsWith(METADATA)),
    };
    const trouble = new Trouble();
    const note = h('p', { class: 'note', hidden: true });
    const summary = filter.service ? serviceSummary(filter.service, signal) : null;
    const refresh = async () => {
      await paged.refresh();
      await summary?.refresh(paged.items);
    };
    const table = new SortableTable('Instances', columns(filter, signal, refresh), each => each.id,
      filter.service || filter.search || filter.status || filter.zone || filter.metadata.length > 0 ? 'No instances match the filter.' : 'No instances are registered.');
    table.sortBy(1, false);
    const paged = new Paged(async cursor => {
      // Pages have no useful order, so failing instances are fetched separately.
      const failing = cursor || ['up', 'failing'].includes(filter.status) ? [] : (await page({ ...filter, status: 'failing' }, undefined, signal)).items
        .filter(each => !filter.status || declaredStatus(each) === filter.status.toUpperCase().replaceAll('-', '_'));
      const { items, next, degradedReason } = await page(filter, cursor, signal);
      note.hidden = !degradedReason && !next;
      put(note, degradedReason ? degradedNote(degradedReason) : 'Sorting applies to the instances shown. Select “More” to read further registrations.');
      return { items: [...failing, ...items], next };
    }, items => table.show(items), trouble);

    if (summary) {
      document.title = filter.service + ' · Tagbahn';
      put(root, h('h1', null, h('a', { href: link('services') }, 'Services'), ' / ', said(filter.service)), summary.element);
    }
    root.append(filterForm(filter, signal, refresh), trouble.element, table.element, note, paged.button);
    if (summary) {
      root.append(departedOverrides(filter.service, signal), calledBy({ service: filter.service }, signal));
    }
    void poll(signal, POLL_MILLIS, refresh, problem => trouble.show(problem));
    const opened = params.get('instance');
    if (opened) {
      void details(opened, signal, refresh);
    }
  },
};

/**
 * @param {Filter} filter
 * @param {AbortSignal} signal
 * @param {() => unknown} changed
 * @returns {Column<Registration>[]}
 */
function columns(filter, signal, changed) {
  /** @type {Column<Registration>} */
  const service = {
    head: 'Service',
    cell: each => h('a', { href: link('services', { service: each.service }) }, said(each.service)),
    mark: each => each.service,
    sort: each => each.service,
  };
  return [
    { head: 'Instance', cell: each => instanceButton(each, signal, changed), mark: () => '', sort: each => each.id },
    { head: 'Status', cell: status, sort: each => `${WORST_FIRST.indexOf(state(each))} ${each.id}` },
    filter.service ? { head: 'Check', cell: each => said(checkText(each)) } : service,
    ...PLACE_COLUMNS,
    { head: 'Metadata', cell: each => metadataLinks(each, filter), mark: each => JSON.stringify(each.metadata ?? {}) },
    {
      head: 'Expires in',
      cell: each => (each.persistent ? 'never' : duration(Math.max(0, each.leaseLeftMillis))),
      sort: each => (each.persistent ? Number.MAX_SAFE_INTEGER : each.leaseLeftMillis),
    },
    { head: 'Actions', cell: each => actions(each, changed), mark: each => `${each.revision} ${state(each)} ${each.ownStatus} ${each.actions}` },
  ];
}

/**
 * @param {Registration} instance
 * @param {() => unknown} changed
 */
function actions(instance, changed) {
  const wanted = instance.operatorStatus ? 'up' : 'draining';
  const { verb } = OVERRIDES[wanted];
  return h('div', { class: 'actions' },
    allows(instance, 'setStatus') && button(verb + '…', () => override(instance, wanted, changed), { class: 'link', 'aria-label': `${verb} ${instance.id}` }),
    allows(instance, 'deregister') && button('Deregister…', () => deregister(instance, changed), { class: 'link danger', 'aria-label': 'Deregister ' + instance.id }));
}

/**
 * Shows the first metadata entries, as links that add them to the filter.
 * @param {Registration} instance
 * @param {Filter} filter
 */
function metadataLinks(instance, filter) {
  const entries = metadataEntries(instance.metadata ?? {});
  const links = entries.slice(0, METADATA_SHOWN_MAX).map(([key, value]) => {
    const metadata = [...filter.metadata.filter(([name]) => name !== METADATA + key), [METADATA + key, value]];
    return h('a', { class: 'chip', href: value !== '' && filterLink({ ...filter, metadata }), title: `${key}=${value}` }, said(`${key}=${value}`));
  });
  return entries.length === 0 ? '–' : [...links, entries.length > links.length && h('small', null, `and ${entries.length - links.length} more`)];
}

/** @param {Filter} filter */
function filterLink({ metadata, ...others }) {
  return link(others.service ? 'services' : 'instances', [...Object.entries(others), ...metadata]);
}

/**
 * A button that opens an instance's details. For an instance from a fallback, it is a link to that namespace.
 * @param {Instance} instance
 * @param {AbortSignal} signal
 * @param {() => unknown} [changed]
 */
export function instanceButton(instance, signal, changed) {
  const { id, service } = instance;
  return namespaceOf(instance) === namespace()
    ? button(said(id), () => void details(id, signal, changed), { class: 'link' })
    : h('a', { href: link('services', { service, instance: id }, namespaceOf(instance)) }, said(id));
}

/** @param {Registration} instance */
function status(instance) {
  const { operatorStatus, operatorReason, health, healthReason } = instance;
  const declared = declaredStatus(instance);
  return [pill(state(instance)), ...['UP', state(instance)].includes(declared) ? [] : [' ', pill(declared)],
    operatorStatus && h('small', { class: 'whole' }, 'operator override', operatorReason ? [': ', said(operatorReason)] : null),
    healthReason && h('small', { class: 'whole' }, health && 'health check failing: ', said(healthReason))];
}

/**
 * @param {Filter} filter
 * @param {AbortSignal} signal
 * @param {() => unknown} changed
 */
function filterForm(filter, signal, changed) {
  const service = input(filter.service, { placeholder: 'any service' });
  const search = input(filter.search, { placeholder: 'any part of it' });
  const chosen = select('status', STATUSES, filter.status);
  const zone = input(filter.zone, { placeholder: 'any zone' });
  const entries = [...filter.metadata.map(([name, value]) => `${name.slice(METADATA.length)}=${value}`), '']
    .map(text => input(text, { placeholder: 'key=value', pattern: '[^=]+=.+', title: 'key=value' }));
  const apply = () => go(filterLink({
    service: service.value.trim(),
    search: search.value.trim(),
    status: chosen.value,
    zone: zone.value.trim(),
    metadata: entries.filter(each => each.value).map(each => (METADATA + each.value.trim()).split(/=(.*)/s, 2)),
  }));
  const fields = h('div', { class: 'line filters' }, !filter.service && [field('Service', service), autocomplete(service, suggestServices, signal)],
    field('ID or address', search), field('Status', chosen), field('Zone', zone), entries.map(each => field('Metadata', each)), h('button', null, 'Filter'),
    registerButton(filter.service, signal, changed));
  return form(null, apply, fields);
}

/**
 * @param {Filter} filter
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 */
async function page({ service, search, status: wanted, zone, metadata }, cursor, signal) {
  const failing = wanted === 'failing';
  const conditions = Object.fromEntries(metadata.map(([name]) => [name, metadata.filter(each => each[0] === name).map(each => each[1])]));
  const limit = search || zone || metadata.length > 0 ? SCAN : PAGE;
  /** @type {Registration[]} */
  const items = [];
  let degradedReason = '';
  let next = cursor;
  for (let scan = 0; scan < SCANS_MAX; scan++) {
    /** @type {Registrations} */
    const found = await get('/v1/instances', { ...conditions, service, search, status: failing ? '' : wanted, failing, zone, limit, cursor: next, actions: true }, signal);
    // The API counts failing instances as out of service too.
    items.push(...found.instances.filter(each => wanted !== 'out-of-service' || state(each) !== 'FAILING'));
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
