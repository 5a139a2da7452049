// SPDX-License-Identifier: Apache-2.0
// Who looks up a service or a concept.

import { get, namespace, poll } from './api.js';
import { count, duration, h, pill, said, update } from './dom.js';
import { sentences } from './labels.js';
import { SortableTable, paged } from './table.js';
import { Trouble, link } from './ui.js';

const POLL_MILLIS = 10_000;
const ROWS_MAX = 1_000;
const NAMES_SHOWN_MAX = 10;

/** The field `query` of a selector: its name, and then its values or the marker of a row that stands for many. */
const SELECTOR = /^--sparql (.+?)(?: (--bind \S+?=.*|\(other values\)|\(only the last [^()]*\)))?$/s;

/**
 * Merges the rows of each selector into one, which lists their values in `bindings`. The registry has a row for each set of values.
 * The console's own lookups are left out.
 * @param {CallerRow[]} rows
 */
export function mergeValues(rows) {
  /** @type {Map<CallerRow | string, CallerRow>} */
  const merged = new Map();
  for (const row of rows.filter(each => !each.interactive || each.caller !== 'console')) {
    const [, query, values] = (row.infers && SELECTOR.exec(row.query)) || [];
    if (!query) {
      merged.set(row, row);
      continue;
    }
    const key = JSON.stringify([row.caller, row.namespace, row.interface, row.interactive, query]);
    const earlier = merged.get(key) ?? row;
    const services = [...new Set([...earlier.services, ...row.services])].sort();
    merged.set(key, {
      ...row,
      query,
      services,
      unavailableServices: [...new Set([...earlier.unavailableServices, ...row.unavailableServices])].filter(each => !services.includes(each)),
      lastSeenMillis: Math.max(earlier.lastSeenMillis, row.lastSeenMillis),
      watching: earlier.watching || row.watching,
      unmet: earlier.unmet || row.unmet,
      firstChoice: [...new Set([...earlier.firstChoice ?? [], ...row.firstChoice ?? []])].sort(),
      bindings: (earlier.bindings ?? []).concat(values ? { values, unmet: row.unmet, firstChoice: row.firstChoice } : []),
    });
  }
  return [...merged.values()];
}

/**
 * Returns a caller's name, with its namespace if it comes here through a fallback.
 * @param {CallerRow} row
 * @param {string} [ns] the namespace that lists the caller
 */
export function callerName(row, ns = namespace()) {
  return row.namespace === ns ? row.caller : `${row.caller} (${row.namespace})`;
}

/**
 * Says how far back the record reaches, and what it may lack.
 * @param {Callers} found
 */
export function coverage({ knownSinceMillis, incomplete, total, callers }) {
  return [`Lookups since ${new Date(knownSinceMillis).toLocaleString()}. `,
    total > callers.length && `Only ${count(callers.length)} of ${count(total)} rows were read. `,
    incomplete.length > 0 && h('strong', { class: 'warnings' }, 'Callers may be missing. ', said(sentences(incomplete)))];
}

/** @param {CallerRow} row */
function question({ query, unmet, infers, services, firstChoice = [], bindings = [] }) {
  return [query === '*' ? 'everything' : said(query), ' ', unmet && pill('unmet'),
    infers && h('small', { class: 'whole' }, 'infers with Jena, and finds ', services.length > 0 ? serviceLinks(services) : 'nothing'),
    firstChoice.length > 0 && h('small', { class: 'whole' }, bindings.length > 1 ? 'first choice, depending on the values: ' : 'first choice: ', serviceLinks(firstChoice)),
    bindings.length > 0 && h('details', null, h('summary', null, 'Values'),
      h('ul', { class: 'plain' }, bindings.map(each => h('li', null, said(each.values, 'code'), ' ', each.unmet && pill('unmet'),
        each.firstChoice && h('small', null, 'first choice: ', serviceLinks(each.firstChoice))))))];
}

/** @param {string[]} names */
function serviceLinks(names) {
  return [...names.slice(0, NAMES_SHOWN_MAX).flatMap((service, i) => [i > 0 && ', ', h('a', { href: link('services', { service }) }, said(service))]),
    names.length > NAMES_SHOWN_MAX && ' and others'];
}

/** @type {Column<CallerRow>[]} */
const COLUMNS = [
  { head: 'Caller', cell: each => [said(callerName(each)), each.interactive && h('small', null, ' (a person)'), each.monitor && h('small', null, ' (a monitor)')], sort: each => `${each.interactive} ${each.caller}` },
  { head: 'Asks for', cell: question, mark: each => JSON.stringify([each.unmet, each.firstChoice, each.bindings]), sort: each => each.query },
  { head: 'Interface', cell: each => each.interface, sort: each => each.interface },
  {
    head: 'Last seen',
    cell: each => (each.watching ? 'watching' : duration(Math.max(0, Date.now() - each.lastSeenMillis)) + ' ago'),
    sort: each => (each.watching ? Number.MAX_SAFE_INTEGER : each.lastSeenMillis),
    largestFirst: true,
  },
];

/**
 * Returns a section that lists the callers of a service or a concept, and keeps itself current.
 * @param {{ service: string } | { concept: string }} subject
 * @param {AbortSignal} signal
 * @param {(rows: CallerRow[]) => void} [listed] receives each listing
 */
export function calledBy(subject, signal, listed) {
  const trouble = new Trouble();
  const note = h('p', { class: 'note' });
  const table = new SortableTable('Callers', COLUMNS,
    each => JSON.stringify([each.caller, each.namespace, each.interface, each.query, each.interactive, each.infers && each.services]), '');
  table.sortBy(0, false);
  const rows = paged(table);
  void poll(signal, POLL_MILLIS, async () => {
    /** @type {Callers} */
    const found = await get('/v1/callers', { ...subject, limit: ROWS_MAX }, signal);
    table.nothing = found.incomplete.length > 0 ? 'No caller is known.' : 'Nobody has looked it up.';
    rows.show(mergeValues(found.callers));
    listed?.(found.callers);
    update(note, coverage(found));
  }, problem => trouble.show(problem));
  return h('section', null, h('h2', null, 'Called by'), trouble.element, table.element, rows.more, note,
    'service' in subject && h('p', null, h('a', { class: 'chip', href: link('dependencies', subject) }, 'Show on the map')));
}
