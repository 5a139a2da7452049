// SPDX-License-Identifier: Apache-2.0
// Draws the map of dependencies as a layered graph: callers, the concepts that they ask for, and the services behind those.

import { h, s } from './dom.js';
import { arrowhead, drawnBox } from './graph.js';

const QUERIES_PER_ARROW_MAX = 3;
const ALTERNATIVES_MAX = 3;
const TEXT_MAX = 28;
const LETTER = 7;
const ROW = 40;
const GAP = 56;
const MARGIN = 12;

/** A selector without a file is named by its text, whose start does not tell it from others. */
const SELECT_CLAUSE = /^SELECT\s[^{]*\{\s*(?:\?provider\s+)?/i;

/** @typedef {import('./dependencies.js').Vertex} Vertex */
/**
 * A service or a caller, or else a query. `sources` tells for each arrow that ends here whether it finds an instance.
 * @typedef {{ name: string, vertex?: Vertex, sources: Map<Box, boolean> }} Box
 */
/**
 * The place of a box in a column, or a lane that keeps longer arrows clear of the boxes.
 * @typedef {{ box?: Box, before: Slot[], x: number, y: number, width: number }} Slot
 */

/**
 * Puts a box for the query between a caller and each service that it does not ask for by name.
 * @param {Vertex[][]} pairs a caller and a service
 * @param {Vertex | null} focus its alternatives behind the same queries are shown too
 */
export function graphOf(pairs, focus) {
  /** @type {Map<Vertex | string, Box>} */
  const boxes = new Map();
  const boxOf = (/** @type {Vertex | string} */ key) => {
    const box = boxes.get(key) ?? { ...typeof key === 'string' ? { name: key } : { name: key.name, vertex: key }, sources: new Map() };
    boxes.set(key, box);
    return box;
  };
  const connect = (/** @type {Box} */ from, /** @type {Box} */ to, /** @type {boolean} */ finds) => to.sources.set(from, finds && to.sources.get(from) !== false);
  if (focus) {
    boxOf(focus);
  }
  for (const [caller, service] of pairs) {
    for (const row of caller.rows.filter(each => leadsTo(each, service)).slice(0, QUERIES_PER_ARROW_MAX)) {
      if (!row.bindings && row.query.split(' ')[0].toLowerCase() === service.name.toLowerCase()) {
        connect(boxOf(caller), boxOf(service), row.services.includes(service.name));
        continue;
      }
      connect(boxOf(caller), boxOf(row.query), row.services.length > 0 && !row.unmet);
      const alternatives = service === focus ? [...caller.calls].filter(each => each !== focus && leadsTo(row, each)) : [];
      for (const each of [service, ...alternatives.slice(0, ALTERNATIVES_MAX)]) {
        connect(boxOf(row.query), boxOf(each), row.services.includes(each.name));
      }
    }
  }
  return [...boxes.values()];
}

/**
 * @param {CallerRow} row
 * @param {Vertex} service
 */
function leadsTo(row, { name }) {
  return row.query !== '*' && (row.services.includes(name) || row.unavailableServices.includes(name));
}

/**
 * Puts each box to the right of its sources. A cycle is broken where few arrows turn back, and preferably none of a query.
 * @param {Box[]} boxes
 */
function layers(boxes) {
  const left = new Set(boxes);
  const waiting = (/** @type {Box} */ box) => [...box.sources.keys()].filter(each => left.has(each))
    .reduce((sum, each) => sum + (each.vertex && box.vertex ? 1 : 2), 0);
  const leadsOn = (/** @type {Box} */ box) => [...left].some(each => each.sources.has(box));
  const columns = [];
  while (left.size > 0) {
    const ready = [...left].filter(each => waiting(each) === 0);
    const column = ready.length > 0 ? ready : [...left].filter(leadsOn).sort((one, other) => waiting(one) - waiting(other)).slice(0, 1);
    column.forEach(each => left.delete(each));
    columns.push(column);
  }
  return columns;
}

/**
 * Gives each box a slot, and each arrow the slots that it passes. Arrows to one box share their lanes.
 * @param {Box[]} boxes
 */
function routed(boxes) {
  const layered = layers(boxes);
  /** @type {Map<Box, Slot>[]} */
  const columns = layered.map(column => new Map(column.map(box => [box, { box, before: [], x: 0, y: 0, width: 0 }])));
  const slotOf = (/** @type {number} */ column, /** @type {Box} */ box) => {
    const slot = columns[column].get(box) ?? { before: [], x: 0, y: 0, width: 0 };
    columns[column].set(box, slot);
    return slot;
  };
  const arrows = boxes.flatMap(to => [...to.sources].map(([from, finds]) => {
    const [start, end] = [from, to].map(box => layered.findIndex(column => column.includes(box)));
    const slots = Array.from({ length: Math.abs(end - start) + 1 }, (_, i) => slotOf(start + i * Math.sign(end - start), i === 0 ? from : to));
    const rightwards = start < end ? slots : [...slots].reverse();
    rightwards.slice(1).forEach((slot, i) => slot.before.push(rightwards[i]));
    return { slots, finds };
  }));
  return { columns: columns.map(column => [...column.values()]), arrows };
}

/** @param {Box} box */
function label({ name, vertex }) {
  const counts = vertex?.service?.counts;
  const text = vertex ? name : name.replace(SELECT_CLAUSE, '… ');
  return (text.length > TEXT_MAX ? text.slice(0, TEXT_MAX - 1) + '…' : text) + (counts ? ` ${counts.up - (counts.zeroWeight ?? 0)}/${counts.instances}` : '');
}

/**
 * @param {Box[]} boxes
 * @param {Vertex | null} focus
 */
export function drawing(boxes, focus) {
  if (boxes.length === 0) {
    return h('p', null, 'No lookup of a particular service is known.');
  }
  const { columns, arrows } = routed(boxes);
  const height = Math.max(...columns.map(column => column.length)) * ROW + MARGIN;
  // Sorting by the mean height of the neighbours on the left avoids most crossings.
  const pull = (/** @type {Slot} */ { before }) => before.reduce((sum, each) => sum + each.y / before.length, 0);
  const target = (/** @type {Slot} */ slot) => columns[1]?.findIndex(each => each.before.includes(slot)) ?? 0;
  let x = MARGIN;
  for (const column of columns) {
    const width = Math.max(...column.map(({ box }) => (box ? label(box).length : 0))) * LETTER + 24;
    column.sort((one, other) => pull(one) - pull(other) || target(one) - target(other))
      .forEach((slot, i) => Object.assign(slot, { x, y: height / 2 + (i - (column.length - 1) / 2) * ROW, width }));
    x += width + GAP;
  }
  const width = x - GAP + MARGIN;
  return h('div', { class: 'drawing' },
    s('svg', { class: 'graph', width, height, viewBox: `0 0 ${width} ${height}`, role: 'group', 'aria-label': 'Map of dependencies. The table below lists who calls whom.' },
      arrowhead(), arrows.map(arrow), columns.flat().map(slot => slot.box && drawn(slot.box, slot, focus))));
}

/**
 * @param {Box} box
 * @param {Slot} slot
 * @param {Vertex | null} focus
 */
function drawn(box, { x, y, width }, focus) {
  const { vertex } = box;
  const placed = { x, y, width, text: label(box), title: box.name };
  if (!vertex) {
    return drawnBox({ ...placed, kind: 'term' });
  }
  const isGone = box.sources.size > 0 && ![...box.sources.values()].includes(true);
  const health = vertex.service?.health.toLowerCase() ?? (isGone ? 'down' : 'unknown');
  return s('a', { href: vertex.href }, drawnBox({ ...placed, kind: `health-${health}${vertex === focus ? ' focus' : ''}` }));
}

/** @param {{ slots: Slot[], finds: boolean }} route */
function arrow({ slots, finds }) {
  const steps = slots.slice(1).map((to, i) => {
    const from = slots[i];
    const [start, end] = to.x > from.x ? [from.x + from.width, to.x] : [from.x, to.x + to.width];
    const middle = (start + end) / 2;
    return `${i === 0 ? 'M' : 'L'}${start} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${end} ${to.y}`;
  });
  return s('g', { class: finds ? 'line-axiom' : 'line-unmet' }, s('path', { d: steps.join(''), 'marker-end': 'url(#arrow)' }));
}
