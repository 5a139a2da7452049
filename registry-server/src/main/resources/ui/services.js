// SPDX-License-Identifier: Apache-2.0
// The first page: what needs attention, and all services with their numbers of instances by health, those that are down first.

import { get, poll } from './api.js';
import { count, field, h, pill, put, said, update } from './dom.js';
import { form, input, remember, restartable, whenTyped } from './forms.js';
import { declaredStatus } from './labels.js';
import { departedOverrides } from './overrides.js';
import { problems } from './problems.js';
import { registerButton } from './register.js';
import { conceptChip, nullIfRejected } from './service.js';
import { SortableTable } from './table.js';
import { Paged, Trouble, degradedNote, link } from './ui.js';

const POLL_MILLIS = 5_000;
const PAGE = 100;
const FAILING_MAX = 1_000;
const CONCEPTS_SHOWN_MAX = 3;

/**
 * @param {string} head
 * @param {keyof Counts} name
 * @returns {Column<Service>}
 */
function countColumn(head, name) {
  const order = head.toLowerCase().replaceAll(' ', '-');
  const cell = (/** @type {Service} */ each) => {
    const number = each.counts[name] ?? 0;
    return h('span', { class: number === 0 ? 'zero' : 'count-' + order }, count(number));
  };
  return { head, cell, order, largestFirst: true };
}

/** @param {Service} service */
function conceptsCell({ concepts = [] }) {
  const more = concepts.length - CONCEPTS_SHOWN_MAX;
  return [...concepts.slice(0, CONCEPTS_SHOWN_MAX).map(conceptChip), more > 0 && `and ${more} more`];
}

/** @param {Service} service */
function healthCell({ health, lost, counts: { zeroWeight = 0 } }) {
  return h('span', { title: lost?.cause }, pill(health), lost && ' lost', zeroWeight > 0 && ` ${count(zeroWeight)} with weight 0`);
}

/** @type {Column<Service>[]} */
const COLUMNS = [
  { head: 'Service', cell: each => h('a', { href: link('services', { service: each.name }) }, said(each.name)), mark: () => '', order: 'name' },
  { head: 'Health', cell: healthCell, order: 'health' },
  { head: 'Concepts', cell: conceptsCell },
  countColumn('Instances', 'instances'),
  countColumn('Up', 'up'),
  countColumn('Failing', 'failing'),
  countColumn('Draining', 'draining'),
  countColumn('Out of service', 'outOfService'),
];

/** @type {View} */
export const services = {
  id: 'services',
  title: 'Services',
  async show(root, params, signal) {
    if (['service', 'instance', 'status', 'zone'].some(name => params.has(name))) {
      const { instances } = await import('./instances.js'); // the first page does not need it
      if (!signal.aborted) {
        instances.show(root, params, signal);
      }
      return;
    }
    let sort = COLUMNS.some(each => each.order === params.get('sort')?.replace(/^-/, '')) ? params.get('sort') ?? '' : '';
    const search = input(params.get('search') ?? params.get('prefix') ?? '', { type: 'search', maxlength: 255, placeholder: 'any part of a name' });
    const trouble = new Trouble();
    const totals = h('div', { class: 'cards' });
    const degraded = h('p', { class: 'note', hidden: true });
    const elsewhere = h('p', { class: 'note' });
    const more = h('div');
    const table = new SortableTable('Services', COLUMNS, each => each.name, '', order => {
      sort = order;
      reload();
    });
    table.sortBy(COLUMNS.findIndex(each => each.order === (sort.replace(/^-/, '') || 'health')), sort.startsWith('-'));

    const reload = restartable(signal, own => {
      const text = search.value.trim();
      remember('services', { search: text, sort });
      table.nothing = text ? 'No service name contains this text.' : 'No services are registered in this namespace.';
      put(elsewhere, text ? otherSearches(text) : []);
      const paged = new Paged(async cursor => {
        /** @type {Summary} */
        const page = await get('/v1/summary', { search: text, sort, concepts: true, limit: PAGE, cursor }, own);
        await countFailingTwice(page, text, own);
        update(totals, cards(page));
        degraded.hidden = !page.degraded;
        put(degraded, degradedNote(page.degradedReason));
        return { items: page.services, next: page.nextCursor };
      }, items => table.show(items), trouble);
      put(more, paged.button);
      return poll(own, POLL_MILLIS, () => paged.refresh(), problem => trouble.show(problem));
    });
    whenTyped(search, reload);
    root.append(problems(signal), totals, form({ class: 'line', role: 'search' }, () => reload(), field('Find a service', search), registerButton('', signal, () => reload())),
      trouble.element, degraded, table.element, more, elsewhere, departedOverrides('', signal));
    reload();
  },
};

/**
 * The node counts a failing instance only as failing. This also counts it as draining or out of service, if it is.
 * @param {Summary} summary
 * @param {string} search
 * @param {AbortSignal} signal
 */
async function countFailingTwice({ counts, services: listed }, search, signal) {
  /** @type {Registrations | null} */
  const found = counts.failing > 0 ? await get('/v1/instances', { failing: true, limit: FAILING_MAX }, signal).catch(nullIfRejected) : null;
  for (const instance of found?.instances ?? []) {
    const declared = declaredStatus(instance);
    if (declared !== 'UP' && instance.service.toLowerCase().includes(search.toLowerCase())) {
      for (const each of [counts, ...listed.filter(({ name }) => name === instance.service).map(service => service.counts)]) {
        each[declared === 'DRAINING' ? 'draining' : 'outOfService']++;
      }
    }
  }
}

/** @param {Summary} summary */
function cards({ total, counts }) {
  /** @type {[string, number][]} */
  const figures = [['Services', total], ['Instances up', counts.up], ['Instances failing', counts.failing], ['Draining', counts.draining], ['Out of service', counts.outOfService]];
  return figures.map(([name, number]) => h('div', { class: 'card' }, h('span', null, name),
    h('strong', { class: name === 'Instances failing' && number > 0 ? 'warns' : null }, count(number))));
}

/** @param {string} text */
function otherSearches(text) {
  return ['Search for this text in ', h('a', { href: link('instances', { search: text }) }, 'ids and addresses'), ', ',
    h('a', { href: link('concepts', { search: text }) }, 'concepts'), ' or ',
    h('a', { href: link('query', { search: text }) }, 'tags'), '.'];
}
