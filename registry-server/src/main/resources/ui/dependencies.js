// SPDX-License-Identifier: Apache-2.0
// Who depends on what: a map of a small namespace, or of one service and its neighbours, and a table of all of them.

import { get, poll } from './api.js';
import { callerName, coverage, mergeValues } from './callers.js';
import { count, field, h, put, said, select, update } from './dom.js';
import { form, input, remember } from './forms.js';
import { drawing, graphOf } from './map.js';
import { SortableTable, paged } from './table.js';
import { Trouble, go, link } from './ui.js';

const POLL_MILLIS = 30_000;
const ROWS_MAX = 20_000;

/** A map with more boxes or arrows cannot be read, so it shows the neighbours of one service instead. */
const BOXES_MAX = 30;
const ARROWS_MAX = 60;
const NEIGHBOURS_MAX = 12;
const CHIPS_MAX = 6;

/** Health is read for this many services, the least healthy first. */
const SERVICES_MAX = 1_000;
const MINUTE_MILLIS = 60_000;
/** @type {[string, string][]} */
const RANGES = [['5', '5 minutes'], ['60', 'hour'], ['1440', 'day'], ['10080', 'week'], ['', '35 days']];

/**
 * A service or a caller. `rows` are its lookups, and `service` is its health if it has registered.
 * @typedef {{ name: string, href: string, callers: Set<Vertex>, calls: Set<Vertex>, rows: CallerRow[], readsAll: boolean, service?: Service }} Vertex
 */

/** @type {Content} */
export const dependencies = {
  show(root, params, signal) {
    const selected = params.get('service') ?? '';
    const search = input(params.get('search') ?? '', { type: 'search', maxlength: 255, placeholder: 'any part of a name' });
    const minutes = RANGES.find(([value]) => value === params.get('minutes'))?.[0] ?? '';
    const range = select('map-range', RANGES, minutes);
    range.addEventListener('change', () => go(link('dependencies', { service: selected, search: search.value.trim(), minutes: range.value })));
    const trouble = new Trouble();
    const map = h('div');
    const note = h('p', { class: 'note' });
    const table = new SortableTable('Dependencies', COLUMNS, each => each.name, '');
    const rows = paged(table);
    /** @type {Vertex[]} */
    let all = [];
    let drawn = '';
    const list = () => {
      const text = search.value.trim();
      remember('dependencies', { service: selected, search: text, minutes });
      table.nothing = text ? 'No name contains this text.' : 'No program is known to have looked up a service.';
      rows.show(all.filter(each => each.name.toLowerCase().includes(text.toLowerCase())));
    };
    search.addEventListener('input', list);
    root.append(trouble.element, h('div', { class: 'line' }, field('Callers seen in the last', range)), map, note, form({ class: 'line', role: 'search', 'aria-label': 'Dependencies' }, list,
      field('Find a service or caller', search)), table.element, rows.more);
    void poll(signal, POLL_MILLIS, async () => {
      /** @type {[Callers, Summary]} */
      const [found, summary] = await Promise.all([
        get('/v1/callers', { limit: ROWS_MAX, ...minutes && { sinceMillis: Date.now() - Number(minutes) * MINUTE_MILLIS } }, signal),
        get('/v1/summary', { limit: SERVICES_MAX }, signal)]);
      all = vertices(mergeValues(found.callers), summary.services, minutes);
      update(note, coverage(found));
      list();
      // Drawing an equal map again would take the focus from its links.
      const mark = JSON.stringify(all.map(each => [each.name, each.service?.counts, each.rows.map(row => [row.query, row.unmet, row.services, row.unavailableServices])]));
      if (mark !== drawn) {
        const isFirst = drawn === '';
        drawn = mark;
        put(map, all.length > 0 ? figure(all, selected, minutes) : []);
        reveal(map, isFirst && selected !== '');
      }
    }, problem => trouble.show(problem));
  },
};

/**
 * Scrolls a map that is wider than the screen to the box whose neighbours it shows.
 * @param {HTMLElement} map
 * @param {boolean} isChosen whether the user has just selected that box, so that the page and the focus go there too
 */
function reveal(map, isChosen) {
  const [frame, box] = [map.querySelector('.drawing'), map.querySelector('a:has(.focus)')];
  if (frame && box instanceof SVGElement) {
    const { left, width } = box.getBoundingClientRect();
    frame.scrollLeft = left + width / 2 - frame.getBoundingClientRect().left - frame.clientWidth / 2;
    if (isChosen) {
      box.scrollIntoView({ block: 'nearest' });
      box.focus({ preventScroll: true });
    }
  }
}

/** @param {Iterable<Vertex>} group */
function names(group) {
  return [...group].map(each => each.name).sort();
}

/** @param {Iterable<Vertex>} group */
function sorted(group) {
  return [...group].sort((one, other) => one.name.localeCompare(other.name));
}

/** @param {Vertex} vertex */
function chip({ name, href }) {
  return h('a', { class: 'chip', href }, said(name));
}

/** @param {Set<Vertex>} group */
function chips(group) {
  return [...sorted(group).slice(0, CHIPS_MAX).map(chip),
    group.size > CHIPS_MAX && `and ${count(group.size - CHIPS_MAX)} more`];
}

/** @type {Column<Vertex>[]} */
const COLUMNS = [
  { head: 'Name', cell: each => h('a', { href: each.href }, said(each.name)), mark: () => '' },
  { head: 'Called by', cell: each => chips(each.callers), mark: each => JSON.stringify(names(each.callers)) },
  {
    head: 'Calls',
    cell: each => [...chips(each.calls), each.readsAll && h('small', { class: 'whole' }, 'reads the whole registry')],
    mark: each => JSON.stringify([names(each.calls), each.readsAll]),
  },
];

/**
 * Builds the graph, with the services that have the most callers first. The lookups of people and monitors are no dependencies.
 * @param {CallerRow[]} rows
 * @param {Service[]} services
 * @param {string} minutes
 */
function vertices(rows, services, minutes) {
  const registered = new Map(services.map(each => [each.name, each]));
  /** @type {Map<string, Vertex>} */
  const byName = new Map();
  const vertex = (/** @type {string} */ name) => {
    const known = byName.get(name) ?? {
      name, href: link('dependencies', { service: name, minutes }), callers: new Set(), calls: new Set(), rows: [], readsAll: false, service: registered.get(name),
    };
    byName.set(name, known);
    return known;
  };
  for (const row of rows.filter(each => !each.interactive && !each.monitor)) {
    const caller = vertex(callerName(row));
    caller.rows.push(row);
    caller.readsAll ||= row.query === '*';
    for (const service of row.query === '*' ? [] : [...row.services, ...row.unavailableServices].map(vertex)) {
      caller.calls.add(service);
      service.callers.add(caller);
    }
  }
  return [...byName.values()].sort((one, other) => other.callers.size - one.callers.size || one.name.localeCompare(other.name));
}

/**
 * @param {Vertex[]} all
 * @param {string} selected
 * @param {string} minutes
 */
function figure(all, selected, minutes) {
  const isSmall = all.length <= BOXES_MAX && all.reduce((sum, each) => sum + each.calls.size, 0) <= ARROWS_MAX;
  const legend = h('p', { class: 'note' }, 'An arrow leads from a caller to a service, or to a concept or query (rounded) and on to the services behind it. ',
    'It is dashed if no instance is found that way. The numbers say how many instances are up. Select a box to see only its neighbours.');
  if (isSmall && !selected) {
    return [drawing(graphOf(all.flatMap(from => [...from.calls].filter(to => to !== from).map(to => [from, to])), null), null), legend];
  }
  const focus = selected ? all.find(each => each.name === selected) : all[0];
  if (!focus) {
    return [h('p', null, 'No lookup by or for ', said(selected), ' is known.')];
  }
  // A caller that is also called appears once, among the callers.
  const callers = all.filter(each => each !== focus && focus.callers.has(each)).slice(0, NEIGHBOURS_MAX);
  const isMissed = (/** @type {Vertex} */ { name }) => focus.rows.some(row => row.unavailableServices.includes(name));
  const calls = all.filter(each => each !== focus && focus.calls.has(each) && !callers.includes(each))
    .sort((one, other) => Number(isMissed(other)) - Number(isMissed(one))).slice(0, NEIGHBOURS_MAX);
  const shown = [...callers, ...calls];
  const arrows = [...shown.filter(each => each.calls.has(focus)).map(each => [each, focus]), ...shown.filter(each => focus.calls.has(each)).map(each => [focus, each])];
  const left = [...new Set([...focus.callers, ...focus.calls])].filter(each => each !== focus && !shown.includes(each));
  return [h('h2', null, said(focus.name), `: called by ${count(focus.callers.size)}, calls ${count(focus.calls.size)}`),
    drawing(graphOf(arrows, focus), focus), legend,
    left.length > 0 && h('details', null, h('summary', null, `${count(left.length)} more neighbours`),
      sorted(left).map(chip)),
    h('p', null, focus.callers.size > 0 && h('a', { class: 'chip', href: link('services', { service: focus.name }) }, 'Open the service'),
      isSmall && h('a', { class: 'chip', href: link('dependencies', { minutes }) }, 'Show the whole map'))];
}
