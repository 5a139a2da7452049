// SPDX-License-Identifier: Apache-2.0
// Who depends on what: a map of a small namespace, or of one service and its neighbours, and a table of all of them.

import { get, poll } from './api.js';
import { callerName, coverage } from './callers.js';
import { count, field, h, put, s, said } from './dom.js';
import { form, input, remember } from './forms.js';
import { arrowhead, drawnBox } from './graph.js';
import { SortableTable, paged } from './table.js';
import { Trouble, link } from './ui.js';

const POLL_MILLIS = 30_000;
const ROWS_MAX = 20_000;

/** A map with more boxes or arrows cannot be read, so it shows the neighbours of one service instead. */
const BOXES_MAX = 30;
const ARROWS_MAX = 60;
const NEIGHBOURS_MAX = 12;
const CHIPS_MAX = 6;

const TEXT_MAX = 28;
const LETTER = 7;
const ROW = 40;
const GAP = 72;
const MARGIN = 12;

/**
 * A service or a caller. `unmet` holds those of `calls` for which a query finds nothing now.
 * @typedef {{ name: string, callers: Set<Vertex>, calls: Set<Vertex>, unmet: Set<Vertex>, readsAll: boolean }} Vertex
 */

/** @type {Content} */
export const dependencies = {
  show(root, params, signal) {
    const selected = params.get('service') ?? '';
    const search = input(params.get('search') ?? '', { type: 'search', maxlength: 255, placeholder: 'any part of a name' });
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
      remember('dependencies', { service: selected, search: text });
      table.nothing = text ? 'No name contains this text.' : 'No program is known to have looked up a service.';
      rows.show(all.filter(each => each.name.toLowerCase().includes(text.toLowerCase())));
    };
    search.addEventListener('input', list);
    root.append(trouble.element, map, note, form({ class: 'line', role: 'search', 'aria-label': 'Dependencies' }, list,
      field('Find a service or caller', search)), table.element, rows.more);
    void poll(signal, POLL_MILLIS, async () => {
      /** @type {Callers} */
      const found = await get('/v1/callers', { limit: ROWS_MAX }, signal);
      all = vertices(found.callers);
      put(note, coverage(found));
      list();
      // Drawing an equal map again would take the focus from its links.
      const mark = JSON.stringify(all.map(each => [each.name, names(each.calls), names(each.unmet)]));
      if (mark !== drawn) {
        drawn = mark;
        put(map, all.length > 0 ? figure(all, selected) : []);
      }
    }, problem => trouble.show(problem));
  },
};

/** @param {Iterable<Vertex>} group */
function names(group) {
  return [...group].map(each => each.name).sort();
}

/** @param {string} name */
function focusLink(name) {
  return link('dependencies', { service: name });
}

/** @param {Set<Vertex>} group */
function chips(group) {
  return [...names(group).slice(0, CHIPS_MAX).map(name => h('a', { class: 'chip', href: focusLink(name) }, said(name))),
    group.size > CHIPS_MAX && `and ${count(group.size - CHIPS_MAX)} more`];
}

/** @type {Column<Vertex>[]} */
const COLUMNS = [
  { head: 'Name', cell: each => h('a', { href: focusLink(each.name) }, said(each.name)), mark: () => '' },
  { head: 'Called by', cell: each => chips(each.callers), mark: each => JSON.stringify(names(each.callers)) },
  {
    head: 'Calls',
    cell: each => [...chips(each.calls), each.readsAll && h('small', { class: 'whole' }, 'reads the whole registry')],
    mark: each => JSON.stringify([names(each.calls), each.readsAll]),
  },
];

/**
 * Builds the graph, with the services that have the most callers first. People's lookups are no dependencies.
 * @param {CallerRow[]} rows
 */
function vertices(rows) {
  /** @type {Map<string, Vertex>} */
  const byName = new Map();
  const vertex = (/** @type {string} */ name) => {
    const known = byName.get(name) ?? { name, callers: new Set(), calls: new Set(), unmet: new Set(), readsAll: false };
    byName.set(name, known);
    return known;
  };
  for (const row of rows.filter(each => !each.interactive)) {
    const caller = vertex(callerName(row));
    caller.readsAll ||= row.query === '*';
    for (const service of row.query === '*' ? [] : [...row.services, ...row.unavailableServices].map(vertex)) {
      caller.calls.add(service);
      service.callers.add(caller);
      if (row.unmet) {
        caller.unmet.add(service);
      }
    }
  }
  return [...byName.values()].sort((one, other) => other.callers.size - one.callers.size || one.name.localeCompare(other.name));
}

/**
 * @param {Vertex[]} all
 * @param {string} selected
 */
function figure(all, selected) {
  const isSmall = all.length <= BOXES_MAX && all.reduce((sum, each) => sum + each.calls.size, 0) <= ARROWS_MAX;
  if (isSmall && !selected) {
    const columns = layers(all);
    return [drawing(columns, all.flatMap(from => [...from.calls].filter(to => to !== from).map(to => [from, to])), null),
      h('p', { class: 'note' }, 'An arrow leads from a caller to a service, and is dashed if the caller finds no instance. Select a box to see only its neighbours.')];
  }
  const focus = selected ? all.find(each => each.name === selected) : all[0];
  if (!focus) {
    return [h('p', null, 'No lookup by or for ', said(selected), ' is known.')];
  }
  // A caller that is also called appears once, among the callers.
  const callers = all.filter(each => each !== focus && focus.callers.has(each)).slice(0, NEIGHBOURS_MAX);
  const calls = all.filter(each => each !== focus && focus.calls.has(each) && !callers.includes(each))
    .sort((one, other) => Number(focus.unmet.has(other)) - Number(focus.unmet.has(one))).slice(0, NEIGHBOURS_MAX);
  const shown = [...callers, ...calls];
  const arrows = [...shown.filter(each => each.calls.has(focus)).map(each => [each, focus]), ...shown.filter(each => focus.calls.has(each)).map(each => [focus, each])];
  const left = [...new Set([...focus.callers, ...focus.calls])].filter(each => each !== focus && !shown.includes(each));
  return [h('h2', null, said(focus.name), `: called by ${count(focus.callers.size)}, calls ${count(focus.calls.size)}`),
    drawing([callers, [focus], calls].filter(column => column.length > 0), arrows, focus),
    left.length > 0 && h('details', null, h('summary', null, `${count(left.length)} more neighbours`),
      names(left).map(name => h('a', { class: 'chip', href: focusLink(name) }, said(name)))),
    h('p', null, focus.callers.size > 0 && h('a', { class: 'chip', href: link('services', { service: focus.name }) }, 'Open the service'),
      isSmall && h('a', { class: 'chip', href: link('dependencies') }, 'Show the whole map'))];
}

/**
 * Puts each service to the right of its callers. A cycle is broken at the service with the fewest callers left.
 * @param {Vertex[]} all
 */
function layers(all) {
  const left = new Set(all);
  const waiting = (/** @type {Vertex} */ vertex) => [...vertex.callers].filter(each => each !== vertex && left.has(each)).length;
  const columns = [];
  while (left.size > 0) {
    const sorted = [...left].sort((one, other) => waiting(one) - waiting(other));
    const column = sorted.filter((each, i) => i === 0 || waiting(each) === 0);
    column.forEach(each => left.delete(each));
    columns.push(column);
  }
  return columns;
}

/**
 * @param {Vertex[][]} columns
 * @param {Vertex[][]} arrows pairs of a caller and a service
 * @param {Vertex | null} focus
 */
function drawing(columns, arrows, focus) {
  const height = Math.max(...columns.map(column => column.length)) * ROW + MARGIN;
  const text = (/** @type {Vertex} */ { name }) => (name.length > TEXT_MAX ? name.slice(0, TEXT_MAX - 1) + '…' : name);
  /** @type {Map<Vertex, PlacedText>} */
  const boxes = new Map();
  let x = MARGIN;
  for (const column of columns) {
    const width = Math.max(...column.map(each => text(each).length)) * LETTER + 24;
    column.forEach((each, i) => boxes.set(each, { x, y: height / 2 + (i - (column.length - 1) / 2) * ROW, width, text: text(each) }));
    x += width + GAP;
  }
  const width = x - GAP + MARGIN;
  const placed = (/** @type {Vertex} */ vertex) => /** @type {PlacedText} */ (boxes.get(vertex));
  return h('div', { class: 'drawing' },
    s('svg', { class: 'graph', width, height, viewBox: `0 0 ${width} ${height}`, role: 'group', 'aria-label': 'Map of dependencies. The table below has the same data.' },
      arrowhead(),
      arrows.map(([from, to]) => arrow(placed(from), placed(to), from.unmet.has(to))),
      [...boxes].map(([each, box]) => s('a', { href: focusLink(each.name) }, drawnBox({ ...box, kind: each === focus ? 'asked' : 'term', title: each.name })))));
}

/**
 * @param {PlacedText} from
 * @param {PlacedText} to
 * @param {boolean} isUnmet
 */
function arrow(from, to, isUnmet) {
  const [start, end] = to.x > from.x ? [from.x + from.width, to.x] : [from.x, to.x + to.width];
  const middle = (start + end) / 2;
  return s('g', { class: isUnmet ? 'line-unmet' : 'line-axiom' },
    s('path', { d: `M${start} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${end} ${to.y}`, 'marker-end': 'url(#arrow)' }));
}
