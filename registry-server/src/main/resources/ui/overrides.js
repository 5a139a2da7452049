// SPDX-License-Identifier: Apache-2.0
// The overrides that departed instances have left behind. Those of registered instances are in the table of instances.

import { Problem, call, get, poll } from './api.js';
import { confirm, isProblem, onlyFor } from './confirm.js';
import { h, pill, said } from './dom.js';
import { button, restartable } from './forms.js';
import { path } from './operate.js';
import { SortableTable } from './table.js';
import { Paged, Trouble } from './ui.js';

/** @typedef {{ id: string, service?: string, status?: string, weight?: number, reason?: string, registered: boolean }} Override */

const POLL_MILLIS = 5_000;

/**
 * Creates a section that is hidden while there are no such overrides.
 * @param {string} service empty for all services, including those that are no longer listed
 * @param {AbortSignal} signal
 */
export function departedOverrides(service, signal) {
  const trouble = new Trouble();
  const reload = restartable(signal, own => poll(own, POLL_MILLIS, () => paged.refresh(), problem => trouble.show(problem)));
  const table = new SortableTable('Overrides', columns(service, () => reload()), each => each.id, '');
  const section = h('section', { hidden: true });
  const paged = new Paged(async cursor => {
    /** @type {{ overrides: Override[], nextCursor?: string }} */
    const page = await get('/v1/overrides', { service, cursor }, signal);
    const items = page.overrides.filter(each => !each.registered);
    section.hidden = items.length === 0 && !cursor && !page.nextCursor;
    if (!section.hidden && !section.hasChildNodes()) {
      section.append(h('h2', null, 'Overrides of departed instances'), h('p', null, 'The next instance with one of these ids inherits its override.'),
        trouble.element, table.element, paged.button);
    }
    return { items, next: page.nextCursor };
  }, items => table.show(items), trouble);
  reload();
  return section;
}

/**
 * @param {string} service
 * @param {() => void} changed
 * @returns {Column<Override>[]}
 */
function columns(service, changed) {
  /** @type {Column<Override>} */
  const serviceColumn = { head: 'Service', cell: each => said(each.service ?? '–'), sort: each => each.service ?? '' };
  return [
    { head: 'Instance', cell: each => said(each.id), sort: each => each.id },
    ...(service ? [] : [serviceColumn]),
    { head: 'Status', cell: each => (each.status ? pill(each.status) : '–') },
    { head: 'Weight', cell: each => String(each.weight ?? '–') },
    { head: 'Reason', cell: each => said(each.reason ?? '–') },
    {
      head: 'Actions',
      cell: each => button('Clear…', () => clear(each, changed), { class: 'link', 'aria-label': 'Clear the override of ' + each.id }),
      mark: each => `${each.status} ${each.weight}`,
    },
  ];
}

/**
 * @param {Override} override
 * @param {() => void} changed
 */
function clear({ id, status, weight }, changed) {
  confirm({
    title: 'Clear override?',
    text: [said(id), ': The next instance with this id starts with its own status and weight.'],
    button: 'Clear override',
    act: async () => {
      const headers = onlyFor(undefined);
      try {
        if (weight !== undefined) {
          await call('DELETE', path(id, '/weight'), { headers });
        }
        if (status) {
          await call('PUT', path(id, '/status'), { json: { status: 'up' }, headers });
        }
      } catch (error) {
        throw isProblem(error, 'precondition-failed')
          ? new Problem(409, { title: 'The instance has registered again', detail: 'Open it to see its override.' }) : error;
      }
      return `${id} has no override.`;
    },
    changed,
  });
}
